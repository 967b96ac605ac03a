package org.quorate.core.config;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;

/**
 * The result of editing a configuration.
 *
 * @param conf the new corosync.conf; null if a problem prevents it
 * @param problems all problems
 */
public record EditedConf(@Nullable CorosyncConf conf, List<Problem> problems) {
    public EditedConf {
        problems = List.copyOf(problems);
    }

    /** Returns the messages of all warnings. */
    public List<String> warnings() {
        return problems.stream()
                .filter(problem -> !problem.isError())
                .map(Problem::message)
                .toList();
    }

    /**
     * Returns the new text. Throws a {@link ClusterException} with {@link Code#REFUSED} and every problem if there is
     * none.
     */
    public String textOrRefusal() {
        if (conf != null) return conf.text();
        throw new ClusterException(
                Code.REFUSED,
                problems.stream()
                        .filter(Problem::isError)
                        .map(Problem::message)
                        .collect(Collectors.joining("; also: ")));
    }
}
