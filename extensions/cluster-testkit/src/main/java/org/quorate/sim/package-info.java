/**
 * Runs protocol engines without a real clock, socket or disk. {@link org.quorate.sim.Simulation} controls the time,
 * {@link org.quorate.sim.SimNetwork} the messages, {@link org.quorate.sim.SimStore} the durable values, and
 * {@link org.quorate.sim.FaultPlan} the faults. All of this depends on one seed, which {@link org.quorate.sim.Trace}
 * can prove. {@link org.quorate.sim.MemoryTransport} is separate: a real transport with real threads between nodes of
 * one JVM, for tests of applications. This package needs no test framework.
 */
@NullMarked
package org.quorate.sim;

import org.jspecify.annotations.NullMarked;
