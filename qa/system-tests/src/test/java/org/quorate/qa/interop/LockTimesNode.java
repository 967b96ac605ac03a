package org.quorate.qa.interop;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterManager;
import org.quorate.Lease;
import org.quorate.LockOptions;
import org.quorate.LockOptions.Takeover;
import org.quorate.LockService;
import org.quorate.NodeId;
import org.quorate.SingletonOptions;
import org.quorate.interop.Await;

/**
 * A node that prints {@code at NANOS EVENT} when something happens to its locks. The victim holds one lock of each kind
 * of {@link Takeover} whenever it can, and is preferred by the services. Node 1 waits for these locks, and reports the
 * renewals of a lock of its own.
 *
 * <p>Arguments: CONF DATADIR VICTIM SERVICES.
 */
public final class LockTimesNode {
    private static final Duration LOOK = Duration.ofMillis(10);
    private static final Duration SERVICE_START = Duration.ofMillis(10);

    private LockTimesNode() {}

    /** Runs until the process is ended. */
    public static void main(String[] args) throws InterruptedException {
        TrafficAgent.haltOnUncaughtException();
        CompletableFuture<ClusterManager> starting = new CompletableFuture<>();
        Thread serving = TrafficAgent.serve(Path.of(args[0]), Path.of(args[1]), starting);
        ClusterManager node = starting.join();
        NodeId victim = NodeId.of(Integer.parseInt(args[2]));
        boolean isSuccessor = node.self().id().equals(NodeId.of(1));
        if (isSuccessor) node.onView(view -> print("view"));
        for (Takeover takeover : Takeover.values()) {
            if (node.self().id().equals(victim)) new Thread(() -> hold(node.locks(), takeover)).start();
            if (isSuccessor) new Thread(() -> takeOver(node.locks(), takeover, victim)).start();
        }
        SingletonOptions options =
                SingletonOptions.DEFAULT.prefer("hp" + args[2]).lock(LockOptions.DEFAULT.takeover(Takeover.AT_ONCE));
        for (int i = 0; i < Integer.parseInt(args[3]); i++)
            node.singleton("service-" + i, options, lease -> {
                Await.pass(SERVICE_START);
                print("service");
                return () -> {};
            });
        if (isSuccessor) reportRenewals(node.locks());
        serving.join();
    }

    private static void hold(LockService locks, Takeover takeover) {
        while (true) {
            try (Lease lease = locks.acquire(takeover.name(), LockOptions.DEFAULT.takeover(takeover))
                    .join()) {
                lease.onExpiring(left -> print("warning " + takeover));
                lease.whenEnded().join();
                print("end " + takeover);
            }
        }
    }

    private static void takeOver(LockService locks, Takeover takeover, NodeId victim) {
        while (true) {
            while (locks.holder(takeover.name())
                    .filter(holder -> holder.node().equals(victim))
                    .isEmpty()) Await.pass(LOOK);
            print("waiting " + takeover);
            Lease lease = locks.acquire(takeover.name()).join();
            print("next " + takeover);
            lease.close();
        }
    }

    /** Prints at each renewal how much of the lease time had been used up. */
    private static void reportRenewals(LockService locks) {
        while (true) {
            try (Lease lease = locks.acquire("bystander").join()) {
                lease.onExpiring(left -> print("disturbed"));
                Duration leaseTime = locks.status().join().leaseTime();
                for (Duration before = lease.remaining(); !before.isZero(); ) {
                    Await.pass(LOOK);
                    Duration now = lease.remaining();
                    if (now.compareTo(before) > 0)
                        print("age " + leaseTime.minus(before).toNanos());
                    before = now;
                }
            }
        }
    }

    private static void print(String event) {
        long now = System.nanoTime();
        System.out.println("at " + now + " " + event);
    }
}
