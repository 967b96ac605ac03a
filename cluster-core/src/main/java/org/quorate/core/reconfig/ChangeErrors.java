package org.quorate.core.reconfig;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.ChangeException;
import org.quorate.ClusterException;
import org.quorate.NodeId;
import org.quorate.core.reconfig.Objection.Kind;

/** Creates the exceptions for refused changes. */
final class ChangeErrors {
    /** After these, the same change can succeed later. */
    private static final Set<Kind> PASSING =
            EnumSet.of(Kind.BUSY, Kind.NOT_QUORATE, Kind.NOT_READY, Kind.MEMBERSHIP_CHANGED, Kind.TIME_LIMIT);

    private ChangeErrors() {}

    /**
     * Returns an exception with all problems.
     *
     * @param text the corosync.conf that the change would have produced. The exception only contains it if a node does
     *     not take part in changes, because then an administrator has to copy it there
     */
    static ChangeException of(List<Objection> problems, String text) {
        String message =
                problems.stream().map(Objection::message).collect(Collectors.toCollection(LinkedHashSet::new)).stream()
                        .collect(Collectors.joining("; also: "));
        boolean passing = problems.stream().allMatch(each -> PASSING.contains(each.kind()));
        boolean byHand = problems.stream().anyMatch(each -> each.kind() == Kind.NOT_TAKING_PART);
        return new ChangeException(message, problems(problems), passing, byHand ? text : "");
    }

    /** Returns the problems as the application sees them. */
    static List<ClusterException.Problem> problems(List<Objection> problems) {
        List<ClusterException.Problem> all = new ArrayList<>();
        for (Objection each : problems)
            all.add(new ClusterException.Problem(
                    each.kind().name(),
                    true,
                    each.kind() == Kind.TIMES_UNFIT,
                    each.node() == 0 ? Optional.empty() : Optional.of(NodeId.of(each.node())),
                    each.message()));
        return all;
    }

    /** Returns the exception for a node that is stopping. */
    static ChangeException over() {
        return of(List.of(new Objection(0, Kind.CLOSED, "this node takes no part in changes any more")), "");
    }
}
