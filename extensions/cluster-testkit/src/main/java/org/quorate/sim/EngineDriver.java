package org.quorate.sim;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.quorate.engine.Effects;
import org.quorate.engine.Engine;

/**
 * Runs one engine in a simulation: passes it inputs, wakes it at its deadlines by its own clock, and performs its
 * effects in order. The host can hold effects back until something is durable. A frozen engine behaves like a suspended
 * process: inputs queue up, deadlines pass. A restart needs a new driver.
 *
 * @param <I> the engine's type of input
 * @param <E> the engine's type of effect
 */
public final class EngineDriver<I, E> {
    /** Maximum number of queued inputs. Further ones are dropped, as by a full socket buffer. */
    public static final int MAX_QUEUED_INPUTS = 4096;

    /** Maximum number of held effects. More means that the host forgot to release them. */
    public static final int MAX_HELD_EFFECTS = 1_000_000;

    private final Simulation simulation;
    private final Engine<I, E> engine;
    private final Consumer<E> host;
    private final SimClock clock;
    private final long serviceNanos;
    private final ArrayDeque<I> inputs = new ArrayDeque<>();
    private final ArrayDeque<E> effects = new ArrayDeque<>();
    private long wakeAtNanos = Long.MAX_VALUE;
    private long freeAtNanos;
    private long droppedInputs;
    private boolean serving;
    private boolean busy;
    private boolean held;
    private boolean frozen;
    private boolean stopped;

    /**
     * Starts to run {@code engine}.
     *
     * @param host performs one effect; may call only {@link #hold} and {@link #discardQueued} of this driver
     * @param clock the node's clock
     * @param serviceNanos how long the node processes each queued input; the next one waits meanwhile
     */
    public EngineDriver(
            Simulation simulation, Engine<I, E> engine, Consumer<E> host, SimClock clock, long serviceNanos) {
        this.simulation = simulation;
        this.engine = engine;
        this.host = host;
        this.clock = clock;
        this.serviceNanos = serviceNanos;
        arm();
    }

    /** Returns the time of the node's clock. */
    public long localNanos() {
        return clock.local(simulation.nowNanos());
    }

    /** Passes an input to the engine immediately. Not allowed while frozen; ignored after {@link #stop}. */
    public void deliver(I input) {
        if (stopped) return;
        if (frozen) throw new IllegalStateException("a frozen node cannot take " + input);
        run(out -> engine.step(localNanos(), input, out));
    }

    /**
     * Queues an input, like a packet in a socket buffer. Returns false if the queue is full and the input is dropped.
     */
    public boolean enqueue(I input) {
        if (stopped) return false;
        if (inputs.size() >= MAX_QUEUED_INPUTS) {
            droppedInputs++;
            return false;
        }
        inputs.add(input);
        if (!busy && !serving && !frozen && simulation.nowNanos() >= freeAtNanos) serve();
        serveSoon();
        return true;
    }

    /** Removes the queued inputs and returns them, oldest first. */
    public List<I> takeQueued() {
        List<I> taken = List.copyOf(inputs);
        inputs.clear();
        return taken;
    }

    /** Drops the queued inputs and returns their number. */
    public int discardQueued() {
        return takeQueued().size();
    }

    /** Returns the number of inputs that did not fit into the queue. */
    public long droppedInputs() {
        return droppedInputs;
    }

    /** Holds back the effects after the current one until {@link #release}. */
    public void hold() {
        held = true;
    }

    /** Performs the held effects. */
    public void release() {
        held = false;
        if (frozen) return;
        performEffects();
        if (!busy) arm();
    }

    /** Reads the engine's deadline again, because it has changed outside this driver. */
    public void rearm() {
        if (!busy) arm();
    }

    /** Suspends the node's process: no inputs, deadlines or effects until {@link #thaw}. */
    public void freeze() {
        frozen = true;
    }

    /**
     * Resumes the node's process. A real event loop may check either its timers or its sockets first, and both must
     * work.
     *
     * @param timersFirst whether overdue deadlines come before the first queued input
     */
    public void thaw(boolean timersFirst) {
        if (!frozen || stopped) return;
        frozen = false;
        performEffects();
        if (!timersFirst) serve();
        wakeAtNanos = Long.MAX_VALUE;
        wakeIfDue();
        serveSoon();
    }

    /** Whether the node is frozen. */
    public boolean isFrozen() {
        return frozen;
    }

    /** Stops the engine. Effects that were not performed are lost. */
    public void stop() {
        stopped = true;
        inputs.clear();
        effects.clear();
    }

    /** Whether the engine was stopped. */
    public boolean isStopped() {
        return stopped;
    }

    private void serveSoon() {
        if (serving || frozen || stopped || inputs.isEmpty()) return;
        serving = true;
        simulation.at(freeAtNanos, () -> {
            serving = false;
            serve();
            serveSoon();
        });
    }

    private void serve() {
        if (frozen || stopped) return;
        I input = inputs.poll();
        if (input == null) return;
        freeAtNanos = simulation.nowNanos() + serviceNanos;
        run(out -> engine.step(localNanos(), input, out));
    }

    private void run(Consumer<Effects<E>> call) {
        if (busy) throw new IllegalStateException("an effect's host called the engine");
        busy = true;
        try {
            call.accept(effects::add);
        } finally {
            busy = false;
        }
        if (effects.size() > MAX_HELD_EFFECTS)
            throw new IllegalStateException(effects.size() + " effects are held back");
        performEffects();
        arm();
    }

    private void performEffects() {
        if (busy) return;
        busy = true;
        try {
            while (!held && !stopped) {
                E effect = effects.poll();
                if (effect == null) break;
                host.accept(effect);
            }
        } finally {
            busy = false;
        }
    }

    /** Keeps the planned wake-up if the deadline moves later: waking up too early is cheap. */
    private void arm() {
        if (stopped) return;
        long wanted = clock.instantOf(engine.deadlineNanos());
        if (wanted >= wakeAtNanos) return;
        long at = Math.max(wanted, simulation.nowNanos());
        wakeAtNanos = at;
        simulation.at(at, () -> {
            if (at != wakeAtNanos) return;
            wakeAtNanos = Long.MAX_VALUE;
            wakeIfDue();
        });
    }

    private void wakeIfDue() {
        if (stopped || frozen) return;
        if (localNanos() >= engine.deadlineNanos()) run(out -> engine.tick(localNanos(), out));
        else arm();
    }
}
