package org.quorate.examples.billing;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import org.quorate.ClusterManager;
import org.quorate.Lease;
import org.quorate.LockOptions;
import org.quorate.examples.Instance;

/** A job that all instances start, and that still bills each customer once. */
public final class Billing {
    /** The ledger checks tokens, so the next holder need not wait for the lease of a lost one. */
    private static final LockOptions FENCED = LockOptions.DEFAULT.takeover(LockOptions.Takeover.AT_ONCE);

    private Billing() {}

    /** Takes the arguments of {@link Instance#start}. */
    public static void main(String[] args) throws SQLException {
        try (ClusterManager node = Instance.start("billing", args)) {
            run(node, Path.of("data", "ledger.db"), List.of("Ada", "Ben", "Cleo"), System.out::println);
            node.whenClosed().join(); // the other instances need this one's vote
        }
    }

    static void run(ClusterManager node, Path database, List<String> customers, Consumer<String> out)
            throws SQLException {
        try (Lease lease = node.locks().acquire("billing", FENCED).join();
                Ledger ledger = new Ledger(database)) {
            ledger.fence(lease.fencingToken());
            for (String customer : customers) {
                if (ledger.isBilled(customer)) continue;
                // This process could pause here while the next holder bills the customer. Then the token is too old.
                ledger.bill(customer, lease.fencingToken());
                out.accept("billed " + customer);
            }
            out.accept("all customers are billed");
        }
    }
}
