package org.quorate.core.store;

import java.util.List;
import org.quorate.ClusterConfig;
import org.quorate.GroupMember;
import org.quorate.NodeId;
import org.quorate.SendResult;
import org.quorate.core.runtime.group.ReplicaGroup;
import org.quorate.core.store.SimulatedStores.Sabotage;
import org.quorate.spi.EventLoop;

/** Counts what a replica sends, mishandles its direct messages, and carries out sabotage. */
record ObservedGroup(ReplicaGroup group, SimulatedStores all) implements ReplicaGroup {
    @Override
    public GroupMember open(Listener listener) {
        return group.open(listener);
    }

    @Override
    public void close() {
        group.close();
    }

    @Override
    public SendResult send(byte[] payload) {
        all.sent();
        return group.send(payload);
    }

    @Override
    public void sendFirst(byte[] payload) {
        all.sent();
        if (all.sabotage == Sabotage.LATE_MARKS) group.loop().execute(() -> group.sendFirst(payload));
        else group.sendFirst(payload);
    }

    @Override
    public void sendDirectly(List<NodeId> targets, byte[] payload) {
        all.sent();
        if (!all.isDirectFaultDue()) {
            group.sendDirectly(targets, payload);
            return;
        }
        for (NodeId each : targets)
            for (long delayNanos : all.directCopies())
                group.loop()
                        .newAlarm(() -> group.sendDirectly(List.of(each), payload))
                        .setAt(group.loop().nowNanos() + delayNanos);
    }

    @Override
    public void onRoom(Runnable listener) {
        group.onRoom(listener);
    }

    @Override
    public void barrier(Runnable reached) {
        if (all.sabotage == Sabotage.READS_AT_ONCE) group.loop().execute(reached);
        else group.barrier(reached);
    }

    @Override
    public EventLoop loop() {
        return group.loop();
    }

    @Override
    public ClusterConfig config() {
        return group.config();
    }

    @Override
    public boolean isQuorate() {
        return group.isQuorate();
    }
}
