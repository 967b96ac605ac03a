package org.quorate.core.join.server;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.quorate.ClusterException;
import org.quorate.core.config.ConfSection;
import org.quorate.core.config.LinkParameter;
import org.quorate.core.config.NodeAddition;
import org.quorate.core.config.NodeAddition.Outcome;
import org.quorate.core.config.Problem;
import org.quorate.core.config.Problem.Code;
import org.quorate.core.join.wire.Applicant;

/**
 * Applies a joining node's request to a configuration with {@link NodeAddition}. For implementations of
 * {@link Admission}.
 */
public final class RequestedAddition {
    private RequestedAddition() {}

    /**
     * The result.
     *
     * @param file the configuration with the new node; empty if a problem prevents it
     * @param problems all problems
     */
    public record Answer(Optional<ConfSection> file, List<Problem> problems) {
        public Answer {
            problems = List.copyOf(problems);
        }
    }

    /**
     * Adds the node of {@code request} to {@code file}.
     *
     * @param retiredIds the IDs of removed nodes
     * @param resolver returns the addresses of a host name or numeric address; none if it cannot be resolved
     */
    public static Answer of(
            ConfSection file,
            Applicant request,
            Set<Integer> retiredIds,
            Function<String, List<InetAddress>> resolver) {
        NodeAddition.Request addition;
        try {
            addition = addition(request);
        } catch (ClusterException | IllegalArgumentException wrong) {
            return new Answer(
                    Optional.empty(),
                    List.of(Problem.of(Code.CONFIGURATION, false, String.valueOf(wrong.getMessage()))));
        }
        Outcome outcome = NodeAddition.of(file, addition, retiredIds, resolver);
        return new Answer(Optional.ofNullable(outcome.file()), outcome.problems());
    }

    /**
     * Returns the requested node.
     *
     * @throws ClusterException if an address is invalid; or an {@link IllegalArgumentException} for an invalid ID or
     * number of votes
     */
    public static NodeAddition.Request addition(Applicant request) {
        SortedMap<Integer, LinkParameter> links = new TreeMap<>();
        request.links().forEach((link, address) -> links.put(link, new LinkParameter(address, 0)));
        return new NodeAddition.Request(
                request.name(),
                request.nodeId(),
                request.votes(),
                links,
                Optional.of(request.address()).filter(address -> !address.isEmpty()),
                request.api(),
                request.force());
    }
}
