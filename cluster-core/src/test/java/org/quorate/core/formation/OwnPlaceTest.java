package org.quorate.core.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.Formation.Seed;
import org.quorate.Link;
import org.quorate.core.join.SimpleHost;

class OwnPlaceTest {
    private static final SimpleHost POD = SimpleHost.of("app-0.orders", "10.0.0.7");

    private static List<String> places(
            SimpleHost host, Optional<InetSocketAddress> join, Optional<Link> link, int formerPort, String... seeds) {
        return OwnPlace.candidates(Stream.of(seeds).map(Seed::parse).toList(), join, link, formerPort, host).stream()
                .map(each -> each.name(host) + " " + each.address().getHostAddress() + ":"
                        + each.bind().getPort() + " udp "
                        + each.linkBeside(each.bind().getPort()).getPort())
                .toList();
    }

    private static List<String> places(SimpleHost host, String... seeds) {
        return places(host, Optional.empty(), Optional.empty(), 0, seeds);
    }

    @Test
    void aPodHasItsHostNameAndThePortOfTheSeeds() {
        assertThat(places(POD, "orders-peers")).containsExactly("app-0 10.0.0.7:5404 udp 5405");
        assertThat(places(POD, "orders-peers:7000")).containsExactly("app-0 10.0.0.7:7000 udp 7001");
    }

    @Test
    void aHostAmongTheSeedsTakesThatAddressAndPort() {
        SimpleHost twoNetworks = SimpleHost.of("vm", "192.168.1.7", "10.0.0.7");
        assertThat(places(twoNetworks, "10.0.0.6:7000", "10.0.0.7:7010")).containsExactly("vm 10.0.0.7:7010 udp 7011");
    }

    @Test
    void aNameThatMeansLoopbackHereIsNotShownToOtherHosts() {
        assertThat(places(SimpleHost.of("vm", "127.0.1.1", "10.0.0.7"), "vm:7000", "other:7010"))
                .containsExactly("vm 10.0.0.7:7000 udp 7001");
    }

    @Test
    void replicasOnOneMachineTryTheirFormerSeedFirstAndGetDifferentNames() {
        assertThat(places(POD, Optional.empty(), Optional.empty(), 5414, "127.0.0.1:5404", "127.0.0.1:5414"))
                .containsExactly("app-0-5414 127.0.0.1:5414 udp 5415", "app-0-5404 127.0.0.1:5404 udp 5405");
        assertThat(places(POD, "127.0.0.1", "127.0.0.2"))
                .containsExactly("app-0-1-5404 127.0.0.1:5404 udp 5405", "app-0-2-5404 127.0.0.2:5404 udp 5405");
        assertThat(places(SimpleHost.of("a".repeat(63), "10.0.0.7"), "127.0.0.1:5404", "127.0.0.1:5414"))
                .allMatch(each -> each.indexOf(' ') == 63);
    }

    @Test
    void theApplicationsSettingsWin() {
        Optional<InetSocketAddress> everywhere = Optional.of(InetSocketAddress.createUnresolved("0.0.0.0", 6000));
        assertThat(places(POD, everywhere, Optional.of(Link.udp(0, "10.0.0.7", 6100)), 0, "orders-peers"))
                .containsExactly("app-0 10.0.0.7:6000 udp 6100");
        assertThatThrownBy(() -> places(POD, Optional.empty(), Optional.of(Link.udp(0, "10.9.9.9")), 0, "orders-peers"))
                .hasMessageContainingAll("10.9.9.9", "not one of this host", "10.0.0.7");
    }

    @Test
    void aHostWithSeveralAddressesAndNoHintIsAskedForOne() {
        assertThatThrownBy(() -> places(SimpleHost.of("vm", "127.0.1.1", "10.0.0.7", "10.0.1.7"), "orders-peers"))
                .hasMessageContainingAll("give the address of link 0", "10.0.1.7");
    }
}
