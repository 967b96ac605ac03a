package org.quorate.core.sim;

import org.quorate.core.protocol.effect.NodeEffect;
import org.quorate.sim.EngineDriver;
import org.quorate.sim.SimClock;
import org.quorate.sim.Simulation;
import org.quorate.spi.EventLoop;

/**
 * The event loop of a simulated node for programs: its time is the node's, and nothing runs while the node is frozen.
 */
final class SimulatedLoop implements EventLoop {
    private final Simulation simulation;
    private final WholeNode node;
    private final EngineDriver<WholeNode.Input, NodeEffect> driver;
    private final SimClock clock;

    SimulatedLoop(
            Simulation simulation, WholeNode node, EngineDriver<WholeNode.Input, NodeEffect> driver, SimClock clock) {
        this.simulation = simulation;
        this.node = node;
        this.driver = driver;
        this.clock = clock;
    }

    @Override
    public long nowNanos() {
        return driver.localNanos();
    }

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        node.execute(task);
        driver.rearm();
    }

    @Override
    public Alarm newAlarm(Runnable action) {
        return new Alarm() {
            private long setting;

            @Override
            public void setAt(long deadlineNanos) {
                long current = ++setting;
                if (deadlineNanos == Long.MAX_VALUE) return;
                simulation.at(clock.instantOf(deadlineNanos), () -> {
                    if (current == setting)
                        execute(() -> {
                            if (current == setting) action.run();
                        });
                });
            }
        };
    }
}
