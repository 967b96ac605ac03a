package org.quorate.quorum.qnetd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.interop.Await;
import org.quorate.interop.RequiresCorosync;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.Vote;

/** Prints memory and processor time of both arbiters, each in a process of its own, with 100 clusters of two over TLS. */
@RequiresCorosync
@Tag("long")
class ArbiterFootprintTest {
    private static final int CLUSTERS = 100;
    private static final int SPLITS = 100;
    private static final int HEARTBEATS = 5;
    private static final Duration HEARTBEAT = Duration.ofSeconds(8);
    private static final List<Integer> BOTH = List.of(1, 2);

    @Test
    void besideQnetd(@TempDir Path folder) throws IOException {
        Certificates certificates = Certificates.create(folder);
        for (int i = 0; i < CLUSTERS; i++) certificates.issue("c" + i);
        try (ArbiterProcess real =
                        ArbiterProcess.qnetd(folder, Optional.of(certificates.database(Certificates.SERVER)));
                ArbiterProcess own = ArbiterProcess.jvm(certificates)) {
            List<Side> sides = List.of(new Side("corosync-qnetd", real), new Side("Quorate", own));
            report("start", sides);
            for (int i = 0; i < CLUSTERS; i++) for (Side side : sides) side.connect("c" + i, certificates);
            report("connect", sides);
            for (int i = 0; i < HEARTBEATS * 2 * CLUSTERS; i++) {
                for (Side side : sides)
                    assertThat(side.lines.get(i % side.lines.size()).frames()).isEmpty();
                Await.pass(HEARTBEAT.dividedBy(2 * CLUSTERS));
            }
            report(HEARTBEATS + " heartbeats", sides);
            for (int i = 0; i < SPLITS; i++) for (Side side : sides) side.splitAll(8 + i);
            report(SPLITS * CLUSTERS + " decisions", sides);
            for (Side side : sides) side.lines.forEach(Line::close);
        }
    }

    private static void report(String phase, List<Side> sides) throws IOException {
        for (Side side : sides) {
            Process process = side.arbiter.process();
            Duration used = process.info().totalCpuDuration().orElseThrow();
            String resident = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmRSS"))
                    .findFirst()
                    .orElseThrow();
            System.out.printf(
                    "%-16s %-15s %6d ms of processor time, %s%n",
                    phase, side.name, used.minus(side.used).toMillis(), resident);
            side.used = used;
        }
    }

    private static final class Side {
        final String name;
        final ArbiterProcess arbiter;
        final List<SocketLine> lines = new ArrayList<>();
        Duration used = Duration.ZERO;

        Side(String name, ArbiterProcess arbiter) {
            this.name = name;
            this.arbiter = arbiter;
        }

        void connect(String cluster, Certificates certificates) {
            for (int id : BOTH) {
                SocketLine line = arbiter.connect().secured(cluster, certificates.context(cluster, false));
                assertThat(line.ask(Requests.init(id), Requests.config(BOTH), Requests.members(4, BOTH)))
                        .anyMatch(message -> message.find(Option.VOTE) == Vote.ACK);
                lines.add(line);
            }
            assertThat(lines.get(lines.size() - 2).frames()).hasSize(1);
        }

        /** Splits each cluster if the ring's sequence is even, and merges it otherwise. */
        void splitAll(long ring) {
            boolean apart = ring % 2 == 0;
            for (int i = 0; i < lines.size(); i += 2) {
                for (int id : BOTH) lines.get(i + id - 1).send(Requests.members(ring, apart ? List.of(id) : BOTH));
                confirm(lines.get(i + 1), apart ? Vote.NACK : Vote.ACK);
                confirm(lines.get(i), Vote.ACK);
            }
        }

        private static void confirm(SocketLine line, Vote expected) {
            Message message = Line.decode(line.read());
            while (message.type() != MessageType.VOTE_INFO) message = Line.decode(line.read());
            assertThat(message.get(Option.VOTE)).isEqualTo(expected);
            line.send(Requests.confirm(message));
        }
    }
}
