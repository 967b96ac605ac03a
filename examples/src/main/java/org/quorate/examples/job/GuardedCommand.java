package org.quorate.examples.job;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A command that waits for its fencing token, and that does not outlive this JVM. Not thread-safe.
 *
 * <p>Its process exists before the lock is requested, so the agent knows at any moment what it has to stop. A second
 * process, the guard, reads a pipe from this JVM and kills the job when the pipe closes.
 */
public final class GuardedCommand implements AutoCloseable {
    /** Takes the mark. Reads the token and passes it on; each further line lists the processes of the job. */
    private static final String GUARD = """
            trap '' HUP INT QUIT TERM TSTP PIPE
            read -r token || exit
            echo "$token"
            pids=
            while read -r line; do pids=$line; done
            while pids="$pids $(grep -lsF "$1=" /proc/[0-9]*/environ | cut -d/ -f3)"; [ "$pids" != ' ' ]; do
              kill -KILL $pids
              pids=
              sleep 0.05
            done
            """;

    /** Takes the guard's process id and the command. Java cannot pass it a pipe, so it opens the guard's output. */
    private static final String GATE = """
            read -r QUORATE_TOKEN < "/proc/$1/fd/1" || exit
            export QUORATE_TOKEN
            shift
            exec "$@"
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PrintStream guard;
    private final Process process;
    private final Job job;
    private Set<Long> guarded = Set.of();
    private boolean isStarted;

    private GuardedCommand(Process guard, Process process, Job job) {
        this.guard = new PrintStream(guard.getOutputStream(), true, StandardCharsets.US_ASCII);
        this.process = process;
        this.job = job;
    }

    /** Creates the process of {@code command}, with the standard streams of this JVM. It waits for {@link #start}. */
    public static GuardedCommand prepare(List<String> command) throws IOException {
        if (LinuxProcess.of(ProcessHandle.current().pid()).isEmpty())
            throw new IOException("this needs Linux with /proc");
        String mark = Job.newMark();
        Process guard = new ProcessBuilder("/bin/sh", "-c", GUARD, "quorate-guard", mark)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            ProcessBuilder gate = new ProcessBuilder("/bin/sh", "-c", GATE, "quorate", "" + guard.pid()).inheritIO();
            gate.command().addAll(command);
            gate.environment().put(mark, "1");
            Process process = gate.start();
            Job job = new Job(
                    mark, LinuxProcess.of(process.pid()).orElseThrow(() -> new IOException("its shell has ended")));
            // The start returns a moment before the new environment is in place.
            long start = System.nanoTime();
            while (process.isAlive() && !job.isVisible() && System.nanoTime() - start < TIMEOUT.toNanos())
                LockSupport.parkNanos(1_000_000);
            return new GuardedCommand(guard, process, job);
        } catch (IOException failure) {
            guard.destroyForcibly();
            throw failure;
        }
    }

    /** Returns the processes of the command. */
    public Job job() {
        return job;
    }

    /** Lets the command run, with the token in {@code QUORATE_TOKEN}. Idempotent. */
    public void start(long token) {
        if (!isStarted) guard.println(token);
        isStarted = true;
    }

    /** Whether {@link #start} was called. */
    public boolean isStarted() {
        return isStarted;
    }

    /** Like {@link Job#isRunning}. Call this regularly: it tells the guard of processes that have dropped the mark. */
    public boolean isRunning() {
        boolean isRunning = job.isRunning();
        if (isStarted && !guarded.equals(job.pids())) {
            guarded = job.pids();
            guard.println(guarded.stream().map(String::valueOf).collect(Collectors.joining(" ")));
        }
        return isRunning;
    }

    /** Waits for the first process, and returns its exit code; 128 plus the number of a signal that ended it. */
    public int exitCode() {
        return process.onExit().join().exitValue();
    }

    /** Kills what is left of the job. */
    @Override
    public void close() {
        try (guard) {
            if (job.kill(TIMEOUT) && isStarted) guard.println();
        }
    }
}
