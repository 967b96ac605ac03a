package org.quorate.qa.measure;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FRAG2;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.blocks.ReplicatedStateMachine;
import org.quorate.interop.Await;
import org.quorate.testkit.FreePort;

/** The replicated map of jgroups-raft in this JVM, with its log on disk and synced. Not encrypted. */
final class JGroupsRaftStore implements StoreSide {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final List<String> NAMES = List.of("A", "B", "C");

    private final List<JChannel> channels = new ArrayList<>();
    private final List<ReplicatedStateMachine<String, byte[]>> maps = new ArrayList<>();

    JGroupsRaftStore(Path directory) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<InetSocketAddress> all = NAMES.stream()
                .map(name -> new InetSocketAddress(loopback, FreePort.tcp()))
                .toList();
        for (int node = 0; node < NODES; node++) {
            TCP transport = new TCP();
            transport.setBindAddress(loopback).setBindPort(all.get(node).getPort());
            JChannel channel = new JChannel(
                    transport,
                    new TCPPING().initialHosts(all),
                    new MERGE3(),
                    new FD_SOCK2(),
                    new FD_ALL3(),
                    new VERIFY_SUSPECT2(),
                    new NAKACK2().useMcastXmit(false),
                    new UNICAST3(),
                    new STABLE(),
                    new NO_DUPES(),
                    new GMS(),
                    new UFC(),
                    new MFC(),
                    new FRAG2(),
                    new ELECTION(),
                    new RAFT()
                            .members(NAMES)
                            .raftId(NAMES.get(node))
                            .logDir(directory.toString())
                            .logUseFsync(true),
                    new REDIRECT());
            channels.add(channel.name(NAMES.get(node)));
            maps.add(new ReplicatedStateMachine<String, byte[]>(channel).timeout(LIMIT.toMillis()));
            channel.connect("store");
        }
        Await.until(LIMIT, "jgroups-raft has a leader", () -> "", () -> bestNode() >= 0);
    }

    @Override
    public int bestNode() {
        for (int node = 0; node < NODES; node++) {
            RAFT raft = channels.get(node).getProtocolStack().findProtocol(RAFT.class);
            if (raft.isLeader()) return node;
        }
        return -1;
    }

    @Override
    public void put(int node, String path, byte[] value) throws Exception {
        maps.get(node).put(path, value);
    }

    @Override
    public void close() {
        channels.forEach(JChannel::close);
    }
}
