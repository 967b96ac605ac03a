package org.quorate.core.join.client;

import java.util.List;
import org.quorate.NodeId;
import org.quorate.core.config.CorosyncConf;

/**
 * A successful join. The directory contains a complete node, which is not started.
 *
 * @param conf the configuration
 * @param self the ID of the new node
 * @param warnings problems that did not prevent the join
 */
public record JoinResult(CorosyncConf conf, NodeId self, List<String> warnings) {
    public JoinResult {
        warnings = List.copyOf(warnings);
    }
}
