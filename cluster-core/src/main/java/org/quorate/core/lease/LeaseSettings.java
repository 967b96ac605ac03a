package org.quorate.core.lease;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.quorate.core.system.WatchdogDevice;
import org.quorate.internal.Durations;

/**
 * What the application has set for the leases of a node.
 *
 * @param leaseTime empty to derive it from the token timeout
 * @param watchdog empty for the host's default
 */
public record LeaseSettings(Optional<Duration> leaseTime, Optional<WatchdogDevice> watchdog) {
    /** Nothing is set. */
    public static final LeaseSettings DEFAULT = new LeaseSettings(Optional.empty(), Optional.empty());

    /** Returns a copy with this lease time. */
    public LeaseSettings withLeaseTime(Duration time) {
        return new LeaseSettings(Optional.of(checked("the lease time", time)), watchdog);
    }

    /** Returns a copy with this watchdog. */
    public LeaseSettings withWatchdog(Path device, Duration timeout) {
        return new LeaseSettings(
                leaseTime, Optional.of(new WatchdogDevice(device, checked("the watchdog's timeout", timeout))));
    }

    static Duration checked(String what, Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0)
            throw new IllegalArgumentException(
                    what + " is " + Durations.text(time) + " but must be one second to one day");
        return time;
    }
}
