package org.quorate.qa.interop;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the clients of {@link LockChaosAgent} have logged about one lock. Times are those of the monotonic clock, which
 * all processes of a machine share. Each was read after the grant and before an {@code isValid()} that was true, so the
 * lease was valid then, wherever its process was paused.
 */
final class LockHistory {
    private final Map<Long, LongSummaryStatistics> validTimesByToken = new TreeMap<>();
    private final Map<Long, String> holdersByToken = new HashMap<>();
    private final Map<Long, Long> tokensByVersion = new TreeMap<>();
    private final List<Long> tokensInFile = new ArrayList<>();
    private final Set<Long> sharedTokens = new TreeSet<>();
    private final Set<String> finished = new HashSet<>();
    private long direct;
    private long lost;
    private long rejected;
    private long counter;
    private long shares;

    LockHistory(String log) {
        log.lines().filter(line -> line.endsWith(" .")).forEach(line -> add(line.split(" ", -1)));
    }

    private void add(String[] words) {
        long token = Long.parseLong(words[1]);
        switch (words[0]) {
            case "valid" -> {
                validTimesByToken
                        .computeIfAbsent(token, each -> new LongSummaryStatistics())
                        .accept(Long.parseLong(words[2]));
                if (!holdersByToken.computeIfAbsent(token, each -> words[3]).equals(words[3])) sharedTokens.add(token);
            }
            case "write" -> tokensInFile.add(token);
            case "done" -> tokensByVersion.put(Long.parseLong(words[2]), token);
            case "rejected" -> rejected++;
            case "direct" -> direct++;
            case "lost" -> lost++;
            case "total" -> {
                counter = Long.parseLong(words[2]);
                shares = Long.parseLong(words[3]);
                finished.add(words[4]);
            }
            case "failed" -> {} // for people who read the log
            default -> throw new IllegalArgumentException(String.join(" ", words));
        }
    }

    /** Returns how many nodes have held the lock after a time. */
    long holdersSince(long nanos) {
        return validTimesByToken.entrySet().stream()
                .filter(lease -> lease.getValue().getMin() > nanos)
                .map(lease -> holdersByToken.get(lease.getKey()))
                .distinct()
                .count();
    }

    /** Returns the share of the leases whose holder had a sequencer from the grant until it had read the counter. */
    double directShare() {
        return (double) direct / validTimesByToken.size();
    }

    /** Returns how many nodes have logged the final counter. */
    int finished() {
        return finished.size();
    }

    /** Returns the tokens that were valid before the next lower one had ended. */
    List<Long> overlaps() {
        List<Long> early = new ArrayList<>();
        long end = Long.MIN_VALUE;
        for (Map.Entry<Long, LongSummaryStatistics> lease : validTimesByToken.entrySet()) {
            if (lease.getValue().getMin() <= end) early.add(lease.getKey());
            end = lease.getValue().getMax();
        }
        return early;
    }

    /** Returns the tokens of writes that the store has accepted after one with a greater token. */
    List<Long> lateInStore() {
        return late(tokensByVersion.values());
    }

    /** Returns the same for the file, which accepts everything. */
    List<Long> lateInFile() {
        return late(tokensInFile);
    }

    private static List<Long> late(Collection<Long> tokens) {
        List<Long> late = new ArrayList<>();
        long greatest = 0;
        for (long token : tokens) {
            if (token < greatest) late.add(token);
            greatest = Math.max(greatest, token);
        }
        return late;
    }

    /** Returns the additions that were committed but are missing from the final counter. */
    long lostAdditions() {
        return shares - counter;
    }

    /** Returns what is wrong with tokens and the final counter. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (!sharedTokens.isEmpty()) problems.add("several nodes had the tokens " + sharedTokens);
        if (!lateInStore().isEmpty()) problems.add("the store accepted late writes of " + lateInStore());
        if (lostAdditions() != 0) problems.add("the counter is " + counter + " after " + shares + " additions");
        if (shares < tokensByVersion.size()) problems.add("acknowledged additions are missing");
        if (shares > tokensInFile.size() - rejected) problems.add("rejected additions were made");
        return problems;
    }

    @Override
    public String toString() {
        return "%d leases, %d with a sequencer, %d lost, %d overlaps; counter %d; additions: %d committed, %d acknowledged, %d rejected; "
                        .formatted(
                                validTimesByToken.size(),
                                direct,
                                lost,
                                overlaps().size(),
                                counter,
                                shares,
                                tokensByVersion.size(),
                                rejected)
                + "late writes: %d in the file, %d in the store"
                        .formatted(lateInFile().size(), lateInStore().size());
    }
}
