package org.quorate.quorum.qdevice;

import org.jspecify.annotations.Nullable;
import org.quorate.engine.Effects;
import org.quorate.quorum.qdevice.wire.HeuristicsResult;

/** When the heuristics run, and when a run is late. Only the newest run counts. */
final class HeuristicsSchedule {
    private final HeuristicsOptions options;
    private long run;
    private boolean isRunning;
    private long deadline = Long.MAX_VALUE;
    private @Nullable HeuristicsResult result;

    HeuristicsSchedule(HeuristicsOptions options) {
        this.options = options;
    }

    /** Starts a run, unless heuristics are off. */
    void start(long now, boolean forView, Effects<DeviceEffect> out) {
        if (options.mode() == HeuristicsOptions.Mode.OFF) return;
        isRunning = true;
        deadline = now + (forView ? options.syncTimeoutNanos() : options.timeoutNanos());
        out.add(new DeviceEffect.RunHeuristics(++run));
    }

    void done(long now, DeviceInput.HeuristicsDone done) {
        if (!isRunning || done.run() != run) return;
        isRunning = false;
        result = done.passed() ? HeuristicsResult.PASS : HeuristicsResult.FAIL;
        deadline = options.mode() == HeuristicsOptions.Mode.ON ? now + options.intervalNanos() : Long.MAX_VALUE;
    }

    void tick(long now, Effects<DeviceEffect> out) {
        if (now < deadline) return;
        if (isRunning) {
            out.add(new DeviceEffect.CancelHeuristics());
            done(now, new DeviceInput.HeuristicsDone(run, false));
        } else {
            start(now, false, out);
        }
    }

    long deadlineNanos() {
        return deadline;
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Returns the newest result; null if there is none. */
    @Nullable
    HeuristicsResult result() {
        return result;
    }
}
