package org.quorate.cli.bench;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FRAG2;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.PING;
import org.jgroups.protocols.SEQUENCER;
import org.jgroups.protocols.SYM_ENCRYPT;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.UDP;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.stack.Protocol;

/**
 * A {@link GroupNode} on JGroups, with SEQUENCER for one order and the defaults of all protocols. Its encryption is
 * AES-256-CBC of the payload, without a MAC. Runs until it is killed, because others may need its retransmissions.
 * Latencies depend on which member happens to be the coordinator.
 */
public final class JGroupsNode {
    private static final int FIRST_PORT = 7800;

    private JGroupsNode() {}

    /** Takes a stack such as {@code jgroups-udp-aes}, the addresses of all hosts, its number, and the loads. */
    public static void main(String[] args) throws Exception {
        int self = Integer.parseInt(args[2]);
        int port = FIRST_PORT;
        for (GroupLoad load : GroupLoad.parse(List.of(args).subList(3, args.length))) {
            List<InetSocketAddress> hosts = new ArrayList<>();
            for (String host : args[1].split(",")) hosts.add(new InetSocketAddress(host, port));
            port += 10;
            GroupNode node = new GroupNode(self, load);
            JChannel channel = new JChannel(stack(args[0], hosts.get(self - 1), hosts));
            channel.setReceiver(receiver(node)).connect("load" + load.bytes());
            if (node.run(message -> send(channel, message)) != 0) System.exit(1);
        }
        Thread.currentThread().join();
    }

    private static List<Protocol> stack(String name, InetSocketAddress own, List<InetSocketAddress> hosts) {
        boolean isTcp = name.contains("tcp");
        TP transport = isTcp ? new TCP() : new UDP().setMulticastPort(own.getPort() - 1);
        transport.setBindAddress(own.getAddress()).setBindPort(own.getPort());
        Protocol discovery = isTcp ? new TCPPING().initialHosts(hosts) : new PING();
        // Without FD_SOCK2, which excludes healthy members when the load begins.
        List<Protocol> stack =
                new ArrayList<>(List.of(transport, discovery, new MERGE3(), new FD_ALL3(), new VERIFY_SUSPECT2()));

        stack.addAll(List.of(
                new NAKACK2().useMcastXmit(!isTcp),
                new UNICAST3(),
                new STABLE(),
                new GMS(),
                new UFC(),
                new MFC(),
                new SEQUENCER(),
                new FRAG2()));
        if (name.contains("aes")) stack.add(encryption()); // below UFC, senders wait for credits for ever
        return stack;
    }

    private static Protocol encryption() {
        SYM_ENCRYPT encryption = new SYM_ENCRYPT().setSecretKey(new SecretKeySpec(new byte[32], "AES"));
        encryption.symAlgorithm("AES/CBC/PKCS5Padding").symIvLength(16);
        return encryption;
    }

    private static Receiver receiver(GroupNode node) {
        return new Receiver() {
            @Override
            public void viewAccepted(View view) {
                node.membersChanged(view.size());
            }

            @Override
            public synchronized void receive(Message message) {
                int from = message.getOffset();
                node.delivered(Arrays.copyOfRange(message.getArray(), from, from + message.getLength()));
            }
        };
    }

    private static void send(JChannel channel, byte[] message) {
        try {
            channel.send(new BytesMessage(null, message.clone()));
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }
}
