package org.quorate.core.protocol.group;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.core.protocol.service.ServiceEffect;
import org.quorate.core.protocol.wire.CpgPartial;
import org.quorate.core.protocol.wire.GroupName;
import org.quorate.engine.BrokenInvariantException;
import org.quorate.engine.Effects;

/**
 * Assembles messages that the library of a C program has split, by sender and group: that library has a separate handle
 * for each group. The total size is limited. If there is no room for a piece, the message that has waited longest for
 * its next piece is dropped, because a sender never finishes an interrupted message. Each dropped message is counted
 * with its reason. Source: cpg.md sections 3 and 5.
 */
final class PartialMessages {
    /** Longest message, in bytes, if the total limit is not lower. */
    static final int MAX_MESSAGE_BYTES = 64 << 20;
    /** Most unfinished messages. */
    static final int MAX_SENDERS = 64;

    private static final String TOO_LARGE = "drop.group.partial-too-large";
    private static final String NOT_STARTED = "drop.group.partial-not-begun";
    private static final String LENGTH = "drop.group.partial-length";
    private static final String UNFINISHED = "drop.group.partial-unfinished";
    private static final String NO_ROOM = "drop.group.partial-no-room";

    private record Sender(int node, int pid, GroupName group) {}

    private final int maxBytes;
    /** Ordered by the time of the last piece, oldest first. */
    private final Map<Sender, Assembly> assemblies = new LinkedHashMap<>(16, 0.75f, true);

    /** Invariant: 0 to {@link #maxBytes}, and 0 without incomplete messages. */
    private long bytes;

    /**
     * Creates an empty table.
     *
     * @param maxBytes total size of all unfinished messages, in bytes, and so the longest message; at least 1
     */
    PartialMessages(int maxBytes) {
        if (maxBytes < 1) throw new IllegalArgumentException("maxBytes: " + maxBytes);
        this.maxBytes = Math.min(maxBytes, MAX_MESSAGE_BYTES);
    }

    /** Adds a piece; returns the message if it is now complete. */
    Optional<byte[]> accept(int node, CpgPartial piece, Effects<ServiceEffect> out) {
        Sender sender = new Sender(node, piece.pid(), piece.group());
        if (piece.part() == CpgPartial.Part.FIRST && !begin(sender, piece, out)) return Optional.empty();
        Assembly assembly = assemblies.get(sender);
        if (assembly == null) {
            drop(NOT_STARTED, out);
            return Optional.empty();
        }
        boolean last = piece.part() == CpgPartial.Part.LAST;
        int length = assembly.length + piece.piece().length;
        if (length > assembly.messageBytes || (last && length < assembly.messageBytes)) {
            end(sender);
            drop(LENGTH, out);
            return Optional.empty();
        }
        // The current message is the newest, and alone it fits: its length is limited to the total.
        while (bytes + assembly.growth(length) > maxBytes) giveUpEldest(out);
        bytes += assembly.growth(length);
        assembly.add(piece.piece());
        if (!last) return Optional.empty();
        end(sender);
        return Optional.of(assembly.message());
    }

    private boolean begin(Sender sender, CpgPartial piece, Effects<ServiceEffect> out) {
        if (end(sender)) drop(UNFINISHED, out);
        if (piece.messageBytes() > maxBytes) {
            drop(TOO_LARGE, out);
            return false;
        }
        if (assemblies.size() >= MAX_SENDERS) giveUpEldest(out);
        assemblies.put(sender, new Assembly(piece.messageBytes()));
        return true;
    }

    private void giveUpEldest(Effects<ServiceEffect> out) {
        end(assemblies.keySet().iterator().next());
        drop(NO_ROOM, out);
    }

    private boolean end(Sender sender) {
        Assembly assembly = assemblies.remove(sender);
        if (assembly == null) return false;
        bytes -= assembly.buffer.length;
        return true;
    }

    /** Drops the unfinished messages of a node that is gone. */
    void forget(int node, Effects<ServiceEffect> out) {
        forget(sender -> sender.node == node, out);
    }

    /** Drops the unfinished message of a member that has left. */
    void forget(int node, int pid, GroupName group, Effects<ServiceEffect> out) {
        if (end(new Sender(node, pid, group))) drop(UNFINISHED, out);
    }

    /** Drops the unfinished messages of a group without local members. */
    void forget(GroupName group, Effects<ServiceEffect> out) {
        forget(sender -> sender.group.equals(group), out);
    }

    private void forget(Predicate<Sender> which, Effects<ServiceEffect> out) {
        for (Sender sender : assemblies.keySet().stream().filter(which).toList()) {
            end(sender);
            drop(UNFINISHED, out);
        }
    }

    /** Returns the total size of the stored pieces, in bytes. */
    long bytes() {
        return bytes;
    }

    private static void drop(String reason, Effects<ServiceEffect> out) {
        out.add(new ServiceEffect.Dropped(reason));
    }

    /** A message in one buffer, however small its pieces are. */
    private static final class Assembly {
        /** The length that the first piece announced. */
        private final int messageBytes;

        private byte[] buffer = new byte[0];
        private int length;

        Assembly(int messageBytes) {
            this.messageBytes = messageBytes;
        }

        /** Returns by how many bytes the buffer has to grow to hold {@code wanted} bytes. */
        int growth(int wanted) {
            if (wanted <= buffer.length) return 0;
            return Math.max(wanted, Math.min(messageBytes, 2 * length)) - buffer.length;
        }

        void add(byte[] piece) {
            int more = growth(length + piece.length);
            if (more > 0) buffer = Arrays.copyOf(buffer, buffer.length + more);
            System.arraycopy(piece, 0, buffer, length, piece.length);
            length += piece.length;
        }

        byte[] message() {
            return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
        }
    }

    /** Checks the invariants that are stated at the fields. */
    void checkInvariants() {
        if (bytes < 0 || bytes > (assemblies.isEmpty() ? 0 : maxBytes))
            throw new BrokenInvariantException(
                    assemblies.size() + " incomplete messages take " + bytes + " bytes; the limit is " + maxBytes);
    }
}
