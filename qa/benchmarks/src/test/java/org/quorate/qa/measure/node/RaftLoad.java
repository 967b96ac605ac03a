package org.quorate.qa.measure.node;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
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

/** The replicated map of jgroups-raft over TCP, with its log on disk and synced. Not encrypted. */
final class RaftLoad extends LoadNode {
    private static final int PORT = 7800;
    private static final int TIMEOUT_MILLIS = 20_000;

    private final int hosts;
    private final RAFT raft;
    private final JChannel channel;
    private final ReplicatedStateMachine<String, byte[]> map;

    RaftLoad(Path directory, int host, List<String> addresses) throws Exception {
        hosts = addresses.size();
        String self = addresses.get(host - 1);
        TCP tcp = new TCP();
        tcp.setBindAddress(InetAddress.getByName(self)).setBindPort(PORT).setPortRange(0);
        tcp.tcpNodelay(true);
        List<InetSocketAddress> all = addresses.stream()
                .map(each -> new InetSocketAddress(each, PORT))
                .toList();
        raft = new RAFT()
                .members(addresses)
                .raftId(self)
                .logDir(directory.toString())
                .logUseFsync(true);
        channel = new JChannel(
                tcp,
                new TCPPING().initialHosts(all).portRange(0),
                new MERGE3().setMinInterval(1000).setMaxInterval(3000),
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
                raft,
                new REDIRECT());
        tcp.getDiagnosticsHandler().setEnabled(false); // it would listen for multicasts
        map = new ReplicatedStateMachine<String, byte[]>(channel.name(self)).timeout(TIMEOUT_MILLIS);
        channel.connect("load");
    }

    @Override
    Role role() {
        if (channel.getView().size() < hosts || raft.leader() == null) return Role.STARTING;
        return raft.isLeader() ? Role.LEADER : Role.FOLLOWER;
    }

    @Override
    Call call(Operation operation, String client) {
        if (operation != Operation.WRITE) throw new UnsupportedOperationException(operation.name());
        return () -> map.put(client, value);
    }
}
