package org.quorate.quorum.qdevice;

import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.engine.Effects;
import org.quorate.quorum.qdevice.wire.ErrorCode;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.TlsSupport;

/** The connection to the arbiter without its votes: handshake, sequence numbers, heartbeat and the next attempt. */
final class ArbiterSession {
    /** The time for the handshake, in addition to the connect timeout. */
    private static final long HANDSHAKE_NANOS = 10_000_000_000L;

    private static final long MIN_RETRY_NANOS = 100_000_000L;

    private enum Phase {
        CLOSED,
        CONNECTING,
        PREINIT_SENT,
        INIT_SENT,
        ACCEPTED
    }

    /** Ends the connection. */
    static final class BrokenException extends Exception {
        private static final long serialVersionUID = 1L;

        /** Whether the arbiter disagrees with this node, as opposed to being out of reach. */
        final boolean isRefusal;

        BrokenException(String why, boolean isRefusal) {
            super(why, null, false, false);
            this.isRefusal = isRefusal;
        }
    }

    private final DeviceOptions options;
    private final String clusterName;
    private final NodeId self;
    private final RandomGenerator random;
    private Phase phase = Phase.CLOSED;
    private long deadline;
    /** Continues across connections. */
    private int sequence = 1;

    private int echoSent;
    private int echoReceived;
    private boolean isSecure;
    private List<Integer> arbiterOptions = List.of();

    ArbiterSession(DeviceOptions options, String clusterName, NodeId self, RandomGenerator random) {
        this.options = options;
        this.clusterName = clusterName;
        this.self = self;
        this.random = random;
    }

    boolean isAccepted() {
        return phase == Phase.ACCEPTED;
    }

    boolean isSecure() {
        return isAccepted() && isSecure;
    }

    boolean supports(Option<?> option) {
        return arbiterOptions.contains(option.code());
    }

    long deadlineNanos() {
        return deadline;
    }

    /** Returns a message with the next sequence number. */
    Message request(MessageType type) {
        return Message.of(type).with(Option.SEQUENCE, ++sequence);
    }

    void tick(long now, boolean toleratesSilence, Effects<DeviceEffect> out) throws BrokenException {
        if (now < deadline) return;
        if (phase == Phase.CLOSED) {
            phase = Phase.CONNECTING;
            deadline = now + options.connectTimeoutNanos() + HANDSHAKE_NANOS;
            out.add(new DeviceEffect.Connect());
        } else if (isAccepted() && (echoSent == echoReceived || toleratesSilence)) {
            deadline = now + options.heartbeatNanos();
            if (echoSent == echoReceived)
                out.add(new DeviceEffect.Send(
                        Message.of(MessageType.ECHO_REQUEST).with(Option.SEQUENCE, ++echoSent)));
        } else {
            throw new BrokenException(
                    "no answer to the " + (isAccepted() ? "heartbeat" : "handshake")
                            + "; check the arbiter and the network",
                    false);
        }
    }

    void connected(Effects<DeviceEffect> out) {
        phase = Phase.PREINIT_SENT;
        out.add(new DeviceEffect.Send(Message.of(MessageType.PREINIT)
                .with(Option.SEQUENCE, sequence)
                .with(Option.CLUSTER_NAME, clusterName)));
    }

    void close(long now, Effects<DeviceEffect> out) {
        phase = Phase.CLOSED;
        deadline = now + Math.max(MIN_RETRY_NANOS, random.nextLong(options.pollNanos() * 9 / 10));
        out.add(new DeviceEffect.Disconnect());
    }

    /** Handles a message while the node is not accepted yet. */
    void handshake(long now, Message reply, RingId ring, Effects<DeviceEffect> out) throws BrokenException {
        expect(reply, Objects.equals(reply.find(Option.SEQUENCE), sequence));
        if (phase == Phase.PREINIT_SENT) init(reply, ring, out);
        else accept(now, reply);
    }

    private void init(Message reply, RingId ring, Effects<DeviceEffect> out) throws BrokenException {
        expect(
                reply,
                reply.type() == MessageType.PREINIT_REPLY && reply.has(Option.TLS, Option.CLIENT_CERTIFICATE_REQUIRED));
        TlsSupport theirs = reply.get(Option.TLS);
        isSecure = theirs != TlsSupport.UNSUPPORTED && options.tls() != TlsSupport.UNSUPPORTED;
        if (isSecure) {
            out.add(new DeviceEffect.Send(request(MessageType.STARTTLS)));
            out.add(new DeviceEffect.StartTls());
        } else if (theirs == TlsSupport.REQUIRED) {
            throw new BrokenException("it requires TLS; set quorum.device.net.tls to required", true);
        } else if (options.tls() == TlsSupport.REQUIRED) {
            throw new BrokenException("it offers no TLS, which this node requires; turn it on there", true);
        }
        phase = Phase.INIT_SENT;
        out.add(new DeviceEffect.Send(request(MessageType.INIT)
                .with(Option.SUPPORTED_MESSAGES, MessageType.CODES)
                .with(Option.SUPPORTED_OPTIONS, Option.CODES)
                .with(Option.NODE_ID, self.value())
                .with(Option.ALGORITHM, options.algorithm())
                .with(Option.HEARTBEAT_MILLIS, (int) (options.heartbeatNanos() / 1_000_000))
                .with(Option.TIE_BREAKER, options.tieBreaker())
                .with(Option.RING, ring)));
    }

    private void accept(long now, Message reply) throws BrokenException {
        expect(reply, phase == Phase.INIT_SENT && reply.type() == MessageType.INIT_REPLY && reply.has(Option.ERROR));
        if (reply.get(Option.ERROR) != ErrorCode.NONE) throw refusal(reply);
        expect(reply, reply.has(Option.MAX_REQUEST_BYTES, Option.SUPPORTED_OPTIONS, Option.SUPPORTED_ALGORITHMS));
        if (Integer.compareUnsigned(reply.get(Option.MAX_REQUEST_BYTES), Message.MAX_BYTES) < 0)
            throw new BrokenException(
                    "it accepts only " + reply.get(Option.MAX_REQUEST_BYTES)
                            + " bytes in a message; raise its limit to " + Message.MAX_BYTES,
                    true);
        arbiterOptions = reply.get(Option.SUPPORTED_OPTIONS);
        if (options.heuristics().mode() != HeuristicsOptions.Mode.OFF && !supports(Option.HEURISTICS))
            throw new BrokenException("it does not support heuristics; update it, or turn them off", true);
        phase = Phase.ACCEPTED;
        echoSent = 0;
        echoReceived = 0;
        deadline = now + options.heartbeatNanos();
    }

    void echoed(Message reply) throws BrokenException {
        expect(reply, Objects.equals(reply.find(Option.SEQUENCE), echoSent));
        echoReceived = echoSent;
    }

    static void expect(Message message, boolean isExpected) throws BrokenException {
        if (!isExpected)
            throw new BrokenException("it sent an unexpected or incomplete " + message.type() + "; see its log", true);
    }

    /** Explains the error code of a message. */
    static BrokenException refusal(Message message) {
        ErrorCode error = Objects.requireNonNullElse(message.find(Option.ERROR), ErrorCode.UNKNOWN);
        String refused = "it answered " + error + "; ";
        return switch (error) {
            // An earlier connection that the arbiter has not closed yet can cause these.
            case DUPLICATE_NODE_ID, ALGORITHM_DIFFERS, TIE_BREAKER_DIFFERS ->
                new BrokenException(
                        refused
                                + "if that persists, compare the nodes' configurations, and look for another cluster of this name",
                        false);
            default -> new BrokenException(refused + "check quorum.device and the arbiter's log", true);
        };
    }
}
