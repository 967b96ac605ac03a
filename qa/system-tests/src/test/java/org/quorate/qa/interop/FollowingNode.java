package org.quorate.qa.interop;

import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.quorate.ClusterException;
import org.quorate.ClusterManager;

/** A node that follows the corosync.conf of its host. Prints the code and the message of its end. */
final class FollowingNode {
    private FollowingNode() {}

    /** Takes the directory of the host. */
    public static void main(String[] args) {
        Path folder = Path.of(args[0]);
        try (ClusterManager node = ClusterManager.builder()
                .dataDir(folder.resolve("data"))
                .followConfig(folder.resolve("corosync.conf"), folder.resolveSibling("authkey"))
                .start()) {
            node.whenClosed().join();
        } catch (ClusterException refused) {
            System.out.println("refused " + refused.code() + ": " + refused.getMessage());
        } catch (CompletionException ended) {
            if (!(ended.getCause() instanceof ClusterException why)) throw ended;
            System.out.println("stopped " + why.code() + ": " + why.getMessage());
        }
    }
}
