package org.quorate.core.runtime.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.quorate.ClusterConfig;
import org.quorate.NodeConfig;
import org.quorate.NodeId;

/** Which entries the table takes, keeps and drops. */
class AddressTableTest {
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);

    private final AddressTable table = new AddressTable(at(1));

    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static ClusterConfig listing(int... ids) {
        ClusterConfig.Builder config = ClusterConfig.builder("orders");
        for (int id : ids) config.node(NodeConfig.of(id, "n" + id, "n" + id + ".invalid"));
        return config.build();
    }

    @Test
    void aNodeLosesAnAddressThatAnotherOneGets() {
        table.put(TWO, at(2));
        table.put(THREE, at(2));
        assertThat(table.entries()).isEqualTo(Map.of(THREE, at(2)));
    }

    @Test
    void onlyChangesAreReported() {
        AtomicInteger changes = new AtomicInteger();
        table.attach(NodeId.of(1), changes::incrementAndGet);
        assertThat(table.put(TWO, at(2))).isTrue();
        assertThat(table.put(TWO, at(2))).isTrue();
        assertThat(table.put(NodeId.of(1), at(2))).isFalse();
        assertThat(changes).hasValue(1);
        assertThat(table.entries()).isEqualTo(Map.of(TWO, at(2)));
    }

    @Test
    void refusesAddressesThatTheTransportWouldReject() throws UnknownHostException {
        byte[] ipv6Loopback = new byte[16];
        ipv6Loopback[15] = 1;
        for (InetSocketAddress wrong : new InetSocketAddress[] {
            at(1),
            at(0),
            new InetSocketAddress(2),
            new InetSocketAddress(InetAddress.getByAddress(ipv6Loopback), 2),
            new InetSocketAddress("224.0.0.1", 2),
            InetSocketAddress.createUnresolved("two", 2)
        }) assertThat(table.put(TWO, wrong)).as("%s", wrong).isFalse();
        assertThat(table.entries()).isEmpty();
        assertThatThrownBy(() -> new AddressTable(at(0))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void removedNodesLoseTheirEntriesAndFutureOnesKeepThem() {
        table.list(listing(1, 2));
        table.put(TWO, at(2));
        table.put(THREE, at(3));
        table.list(listing(1));
        assertThat(table.entries()).isEqualTo(Map.of(THREE, at(3)));
    }

    @Test
    void aFullTableDropsNoListedNode() {
        table.list(listing(1, 2));
        for (int id = 2; id <= AddressTable.MAX_ENTRIES + 2; id++) table.put(NodeId.of(id), at(id));
        assertThat(table.entries())
                .hasSize(AddressTable.MAX_ENTRIES)
                .containsKey(TWO)
                .doesNotContainKey(THREE);
    }
}
