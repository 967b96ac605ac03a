package org.quorate.examples.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.TestCluster;

@Timeout(120)
class BillingTest {
    private static final List<String> CUSTOMERS = List.of("Ada", "Ben", "Cleo");

    @Test
    void theLedgerRejectsAHolderThatWasCutOff(@TempDir Path temp) throws SQLException {
        Path file = temp.resolve("ledger.db");
        List<String> printed = new ArrayList<>();
        try (TestCluster cluster = TestCluster.start(3, (id, node) -> node.leaseTime(Duration.ofMinutes(5)))) {
            Consumer<String> pause = line -> {
                printed.add(line);
                cluster.partition(1);
                assertThatCode(() -> Billing.run(cluster.node(2), file, CUSTOMERS.subList(0, 2), printed::add))
                        .doesNotThrowAnyException();
            };
            assertThatThrownBy(() -> Billing.run(cluster.node(1), file, CUSTOMERS, pause))
                    .hasMessageContaining("is too old");
            Billing.run(cluster.node(3), file, CUSTOMERS, printed::add);
        }
        assertThat(printed)
                .filteredOn(line -> line.startsWith("billed"))
                .containsExactly("billed Ada", "billed Ben", "billed Cleo");
    }
}
