package org.quorate.knet.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.LinkMode;
import org.quorate.NodeId;
import org.quorate.knet.wire.Decoded;
import org.quorate.knet.wire.FrameDecoder;
import org.quorate.knet.wire.KnetFrame.PingFrame;
import org.quorate.spi.TransportSettings.Peer;
import org.quorate.spi.TransportSettings.PeerLink;

/** With Corosync's default timers, the timeout of a link expires before the ping after a lost one is answered. */
class LostPingTest {
    private final EngineLab lab = new EngineLab();
    private final List<EngineLab.Flight> lost = new ArrayList<>();

    @Test
    void theOnlyLinkStaysUp() {
        EngineLab.Node one = startWithLinks(1);

        loseOnePingOfLinkZero();

        assertThat(one.events()).noneMatch(event -> event.contains("down") || event.contains("unreachable"));
    }

    @Test
    void anotherLinkTakesOverIfThereIsOne() {
        EngineLab.Node one = startWithLinks(2);

        loseOnePingOfLinkZero();

        assertThat(one.events()).anyMatch(event -> event.startsWith("link 2/0 down"));
    }

    @Test
    void theOnlyLinkStillGoesDownWhenItIsCut() {
        EngineLab.Node one = startWithLinks(1);

        lab.lost = flight -> true;
        lab.run(2100);

        assertThat(one.events()).anyMatch(event -> event.startsWith("link 2/0 down"));
    }

    private void loseOnePingOfLinkZero() {
        lab.lost = flight -> lost.isEmpty()
                && flight.from() == 1
                && flight.link() == 0
                && FrameDecoder.decode(ByteBuffer.wrap(flight.bytes())) instanceof Decoded.Ok ok
                && ok.frame() instanceof PingFrame
                && lost.add(flight);
        lab.run(4000);
        assertThat(lost).hasSize(1);
    }

    private EngineLab.Node startWithLinks(int count) {
        List<EngineLab.Node> nodes = List.of(start(1, count), start(2, count));
        lab.run(15_000);
        List<String> unused = nodes.get(0).taken();
        return nodes.get(0);
    }

    private EngineLab.Node start(int self, int count) {
        TreeMap<Integer, PeerLink> links = new TreeMap<>();
        for (int link = 0; link < count; link++)
            links.put(
                    link,
                    new PeerLink(
                            EngineLab.address(3 - self, link),
                            1,
                            Duration.ofMillis(912),
                            Duration.ofMillis(1825),
                            2048,
                            2));
        return lab.start(self, EngineLab.settings(self, LinkMode.PASSIVE, count, new Peer(NodeId.of(3 - self), links)));
    }
}
