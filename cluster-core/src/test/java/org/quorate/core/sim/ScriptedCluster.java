package org.quorate.core.sim;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.quorate.ClusterConfig;
import org.quorate.NodeId;
import org.quorate.quorum.VoteQuorum;
import org.quorate.sim.FaultPlan;
import org.quorate.sim.SimNetwork;
import org.quorate.sim.Simulation;

/** Whole simulated nodes that run only the given programs, and whose faults the test chooses. */
public final class ScriptedCluster implements FaultPlan.Nodes {
    private final Map<Integer, SimulatedNode> nodes = new TreeMap<>();

    /** Starts all nodes of {@code config}. {@code clockPpm} returns how fast the clock of a node is. */
    public ScriptedCluster(
            Simulation simulation,
            SimNetwork network,
            ClusterConfig config,
            Function<Integer, Integer> clockPpm,
            Programs programs) {
        Scenario scenario = Scenario.plain(config, Scenario.Wire.PATH);
        for (int id : scenario.ids()) {
            SimulatedNode node = new SimulatedNode(
                    simulation,
                    network,
                    scenario,
                    NodeId.of(id),
                    new VoteQuorum(),
                    clockPpm.apply(id),
                    false,
                    new NodeObserver() {},
                    Sabotage.NONE);
            node.install(programs);
            nodes.put(id, node);
            node.start();
        }
    }

    /** Whether all nodes are in one ring. */
    public boolean isTogether() {
        return ClusterSimulation.shareAView(nodes.values());
    }

    /** Ends the process, and the others learn it from its host. */
    public void kill(int node) {
        crash(node);
        for (SimulatedNode each : nodes.values()) each.peerGone(node);
    }

    /** Ends the process silently. */
    @Override
    public void crash(int node) {
        nodes.get(node).crash(SimulatedNode.DiskLoss.SOME);
    }

    @Override
    public void restart(int node) {
        nodes.get(node).start();
    }

    @Override
    public void freeze(int node) {
        nodes.get(node).freeze();
    }

    @Override
    public void thaw(int node) {
        nodes.get(node).thaw(node % 2 == 0);
    }

    @Override
    public void storeTakes(int node, long nanos) {
        nodes.get(node).store().writeNanos(nanos);
    }
}
