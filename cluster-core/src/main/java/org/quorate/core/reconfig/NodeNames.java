package org.quorate.core.reconfig;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.ClusterConfig;
import org.quorate.NodeConfig;

/** Puts names in place of ids in the messages of a change, whichever member or release has written them. */
final class NodeNames {
    private static final Pattern MENTION = Pattern.compile("\\bnodes? \\d+(?:, \\d+)*(?![\\w-]|[.:]\\w)");
    private static final Pattern ID = Pattern.compile("\\d+");

    private final Map<String, String> names = new HashMap<>();

    /** Adds the nodes of {@code config}. */
    void add(ClusterConfig config) {
        for (NodeConfig node : config.nodes())
            if (!node.name().isEmpty()) names.put(node.id().toString(), node.name());
    }

    /** Turns "node 2" into "node pear". A number that is a name stays. */
    String in(String message) {
        return MENTION.matcher(message).replaceAll(mention -> Matcher.quoteReplacement(named(mention.group())));
    }

    private String named(String mention) {
        return ID.matcher(mention)
                .replaceAll(id -> Matcher.quoteReplacement(
                        names.containsValue(id.group()) ? id.group() : names.getOrDefault(id.group(), id.group())));
    }
}
