package org.quorate.qa.measure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.quorate.qa.measure.node.Event;
import org.quorate.qa.measure.node.Event.Kind;

/** The events of a side's nodes from its creation on. Times are values of {@link System#nanoTime}. */
final class Timeline {
    final long beginNanos;
    private final FaultSide side;
    private final Map<Integer, List<Event>> byHost = new HashMap<>();

    /** Drops the earlier events of {@code hosts}. */
    Timeline(FaultSide side, List<Integer> hosts) {
        this.side = side;
        hosts.forEach(side::events);
        beginNanos = System.nanoTime();
    }

    /** Fetches what has happened on these hosts. */
    void update(List<Integer> hosts) {
        for (int host : hosts)
            side.events(host).stream()
                    .filter(event -> event.nanos() >= beginNanos)
                    .forEach(byHost.computeIfAbsent(host, each -> new ArrayList<>())::add);
    }

    Stream<Event> of(List<Integer> hosts, Kind kind) {
        return hosts.stream()
                .flatMap(host -> byHost.getOrDefault(host, List.of()).stream())
                .filter(event -> event.kind() == kind);
    }

    /** Returns the most events of a kind that one of the hosts has seen. */
    long most(List<Integer> hosts, Kind kind) {
        return hosts.stream()
                .mapToLong(host -> of(List.of(host), kind).count())
                .max()
                .orElse(0);
    }

    /** Returns how often a host was left out of the majority, as one of the witnesses has seen it. */
    long removals(List<Integer> witnesses, int host) {
        return witnesses.stream()
                .mapToLong(witness -> of(List.of(witness), Kind.REMOVED)
                        .filter(event -> event.detail() == host)
                        .count())
                .max()
                .orElse(0);
    }

    /** Returns the times of the events of a kind after {@code nanos}, ascending. */
    LongStream after(long nanos, List<Integer> hosts, Kind kind) {
        return of(hosts, kind)
                .mapToLong(Event::nanos)
                .filter(each -> each > nanos)
                .sorted();
    }

    /** Returns the longest time until {@code endNanos} in which none of the hosts had an event of a kind. */
    double longestGapSeconds(List<Integer> hosts, Kind kind, long endNanos) {
        long last = beginNanos;
        long longest = 0;
        for (long next : after(beginNanos, hosts, kind).toArray()) {
            longest = Math.max(longest, next - last);
            last = next;
        }
        return Math.max(longest, endNanos - last) / 1e9;
    }
}
