package org.quorate.quorum.qdevice.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.testkit.Json;

/** Recorded messages survive decoding and encoding, however the stream is cut; damaged ones are reported. */
class MessageTest {
    private static final List<Json> RECORDED = Stream.of("ffsplit-2node", "lms-3node", "2nodelms", "kap-on", "kap-off")
            .flatMap(name -> Json.resource("qdevice/" + name + ".json").items().stream())
            .toList();

    @Test
    void recordedMessagesHaveTheirFieldsAndEncodeToTheSameBytes() {
        assertThat(RECORDED).isNotEmpty().allSatisfy(entry -> {
            Message message = decode(entry.get("hex").text());
            Json fields = entry.get("decoded");
            assertThat(message.encode()).isEqualTo(entry.get("hex").hex());
            assertThat(message.type().name())
                    .isEqualToIgnoringCase(fields.get("type").text());
            assertThat(message.get(Option.SEQUENCE)).isEqualTo(fields.get("seq").integer());
            for (Option<?> option : List.of(
                    Option.CLUSTER_NAME, Option.TLS, Option.RING, Option.VOTE, Option.LIST_TYPE, Option.HEURISTICS))
                if (message.has(option))
                    assertThat(message.get(option).toString())
                            .isEqualToIgnoringCase(fields.get(option.toString()).text());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 7, 4096})
    void framesAreFoundInChunksOfAnySize(int chunk) {
        List<String> sent =
                RECORDED.stream().map(entry -> entry.get("hex").text()).toList();
        String tooLong = "000800007ffb";
        String longest = "000800007ffa" + "01".repeat(0x7ffa);
        byte[] stream = HexFormat.of().parseHex(tooLong + "00".repeat(0x7ffb) + longest + String.join("", sent));
        FrameReader reader = new FrameReader();
        List<String> found = new ArrayList<>();
        for (int at = 0; at < stream.length; at += chunk) {
            ByteBuffer in = ByteBuffer.wrap(stream, at, Math.min(chunk, stream.length - at));
            for (byte[] frame; (frame = reader.next(in)) != null; )
                found.add(HexFormat.of().formatHex(frame));
        }
        assertThat(found)
                .isEqualTo(Stream.concat(Stream.of(tooLong, longest), sent.stream())
                        .toList());
    }

    @Test
    void unknownOptionsAreSkipped() {
        assertThat(decode("000e0000000a" + "0063000107" + "0013000102").get(Option.VOTE))
                .isEqualTo(Vote.NACK);
    }

    @ParameterizedTest
    @CsvSource({
        "0008, truncated header",
        "000e0000000a00130001010013000102, vote is repeated",
        "0008ffffffff, 4294967295 bytes",
        "000800000001, instead of 1",
        "0008000000020000, truncated option",
        "00080000000400000004, needs 4 bytes",
        "000e000000050013000100, vote cannot be 0",
        "000e000000050013000106, vote cannot be 6",
        "0003000000050004000100, odd number",
        "000a000000080011000400110000, without an id"
    })
    void damageIsNamed(String hex, String detail) {
        assertThat(Message.decode(HexFormat.of().parseHex(hex)))
                .isInstanceOfSatisfying(
                        Message.Decoded.Malformed.class,
                        malformed -> assertThat(malformed.detail()).contains(detail));
    }

    private static Message decode(String hex) {
        return ((Message.Decoded.Ok) Message.decode(HexFormat.of().parseHex(hex))).message();
    }
}
