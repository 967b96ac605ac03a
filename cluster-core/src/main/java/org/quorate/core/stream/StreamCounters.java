package org.quorate.core.stream;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** What the streams of a node have done. Thread-safe. */
final class StreamCounters {
    final LongAdder opened = new LongAdder();
    final LongAdder accepted = new LongAdder();
    final LongAdder failed = new LongAdder();
    final LongAdder broken = new LongAdder();
    final LongAdder sentBytes = new LongAdder();
    final LongAdder receivedBytes = new LongAdder();
    final LongAdder withoutTicket = new LongAdder();
    final LongAdder failedHandshakes = new LongAdder();
    final LongAdder malformed = new LongAdder();

    Map<String, Long> toMap(long active) {
        return Map.of(
                "streams.active", active,
                "streams.opened", opened.sum(),
                "streams.accepted", accepted.sum(),
                "streams.failed", failed.sum(),
                "streams.broken", broken.sum(),
                "streams.sent.bytes", sentBytes.sum(),
                "streams.received.bytes", receivedBytes.sum(),
                "streams.drop.ticket", withoutTicket.sum(),
                "streams.drop.handshake", failedHandshakes.sum(),
                "streams.drop.malformed", malformed.sum());
    }
}
