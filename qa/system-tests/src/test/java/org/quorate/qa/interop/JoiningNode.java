package org.quorate.qa.interop;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.quorate.ClusterManager;
import org.quorate.JoinInfo;
import org.quorate.JoinRequest;

/**
 * Joins a cluster and stays. Arguments: data directory, name, join information, token, this node's address on each
 * link.
 */
public final class JoiningNode {
    private JoiningNode() {}

    /** Prints {@code joined}, the node and whether it is quorate. */
    public static void main(String[] args) throws Exception {
        ClusterManager.Builder builder = ClusterManager.builder()
                .dataDir(Path.of(args[0]))
                .nodeName(args[1])
                .joinIfAbsent(JoinRequest.of(JoinInfo.parse(args[2])).token(args[3]));
        for (int i = 4; i < args.length; i++) builder.link(i - 4, args[i]);
        try (ClusterManager node = builder.start()) {
            System.out.println("joined " + node.self() + " " + node.isQuorate());
            new CountDownLatch(1).await();
        }
    }
}
