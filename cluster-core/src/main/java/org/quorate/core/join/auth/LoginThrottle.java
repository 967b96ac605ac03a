package org.quorate.core.join.auth;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Slows down guesses. From the third consecutive failure on, each failure of a source doubles a delay, from 1 s to 15
 * min, during which it cannot log in. Passwords and tokens count separately, so a valid token does not reset failed
 * guesses at the password. All sources together may try 30 wrong passwords a minute. An attempt counts as failed until
 * it succeeds. Remembers 1024 sources and forgets the one unused for longest. Has no clock; times are nanoseconds that
 * never decrease. Not thread-safe.
 */
public final class LoginThrottle {
    /** The number of sources remembered. */
    public static final int MAX_SOURCES = 1024;
    /** The number of wrong passwords allowed in {@link #WINDOW}, for all sources together. */
    public static final int MAX_IN_WINDOW = 30;
    /** The period over which wrong passwords are counted. */
    public static final Duration WINDOW = Duration.ofMinutes(1);

    private static final int FREE_FAILURES = 2;
    private static final long FIRST_DELAY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(15);
    /** A source without attempts for this long starts again without failures. */
    private static final long FORGET_NANOS = Duration.ofHours(1).toNanos();

    private record Failures(int count, long lastNanos) {
        long delayNanos(long longestNanos) {
            int doublings = Math.min(count - FREE_FAILURES - 1, 20);
            return doublings < 0 ? 0 : Math.min(FIRST_DELAY_NANOS << doublings, longestNanos);
        }
    }

    private final Map<String, Failures> sources = new LinkedHashMap<>(16, 0.75f, true);
    private final Deque<Long> passwords = new ArrayDeque<>();
    private final long longestNanos;

    /** Creates a throttle whose delays grow to 15 min. */
    public LoginThrottle() {
        this(LONGEST_DELAY);
    }

    /** Creates a throttle whose delays grow to {@code longest}. */
    public LoginThrottle(Duration longest) {
        this.longestNanos = longest.toNanos();
    }

    /** Returns how long {@code source} has to wait before an attempt without a password, in nanoseconds, or 0. */
    public long delay(String source, long nowNanos) {
        Failures before = sources.get(key(source, false));
        return before == null ? 0 : Math.max(0, before.lastNanos() + before.delayNanos(longestNanos) - nowNanos);
    }

    /**
     * Begins an attempt unless the source has to wait.
     *
     * @param source the origin of the attempt
     * @param password whether the credential is a password
     * @return 0 if the attempt may proceed, otherwise the time to wait in nanoseconds
     */
    public long begin(String source, boolean password, long nowNanos) {
        String attempts = key(source, password);
        Failures before = sources.get(attempts);
        if (before != null && nowNanos - before.lastNanos() > FORGET_NANOS) before = null;
        if (before != null) {
            long wait = before.lastNanos() + before.delayNanos(longestNanos) - nowNanos;
            if (wait > 0) return wait;
        }
        if (password) {
            while (!passwords.isEmpty() && nowNanos - passwords.peekFirst() >= WINDOW.toNanos()) passwords.pollFirst();
            if (passwords.size() >= MAX_IN_WINDOW) return passwords.peekFirst() + WINDOW.toNanos() - nowNanos;
            passwords.addLast(nowNanos);
        }
        sources.put(attempts, new Failures(before == null ? 1 : before.count() + 1, nowNanos));
        if (sources.size() > MAX_SOURCES)
            sources.remove(sources.keySet().iterator().next());
        return 0;
    }

    /** Reports that the last attempt of {@code source} succeeded, which clears its failures. */
    public void succeeded(String source, boolean password) {
        sources.remove(key(source, password));
        if (password) passwords.pollLast();
    }

    private static String key(String source, boolean password) {
        return password ? source + " password" : source;
    }

    int sources() {
        return sources.size();
    }
}
