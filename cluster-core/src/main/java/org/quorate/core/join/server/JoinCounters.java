package org.quorate.core.join.server;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts by {@link JoinCounter}. Thread-safe. */
final class JoinCounters {
    private static final Set<JoinCounter> SUCCESSES = Set.of(
            JoinCounter.ACCEPTED,
            JoinCounter.ADMITTED,
            JoinCounter.CONFIRMED,
            JoinCounter.RENEWED,
            JoinCounter.INQUIRED);

    private final Map<JoinCounter, Long> counts = new EnumMap<>(JoinCounter.class);

    synchronized void add(JoinCounter counter) {
        counts.merge(counter, 1L, Long::sum);
    }

    synchronized Map<String, Long> all() {
        TreeMap<String, Long> all = new TreeMap<>();
        for (JoinCounter each : JoinCounter.values()) all.put(each.key(), counts.getOrDefault(each, 0L));
        return all;
    }

    synchronized Map<String, Long> refusals() {
        TreeMap<String, Long> refusals = new TreeMap<>();
        counts.forEach((counter, count) -> {
            if (!SUCCESSES.contains(counter)) refusals.put(counter.name(), count);
        });
        return refusals;
    }
}
