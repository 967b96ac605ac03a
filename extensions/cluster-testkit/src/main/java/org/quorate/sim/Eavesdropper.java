package org.quorate.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * An attacker who records datagrams that it cannot read, and later replays some in a row with their original sender's
 * address.
 *
 * <p>Keeps {@value #TAPE} datagrams: half from the beginning, half from the last moments.
 */
final class Eavesdropper {
    private static final int TAPE = 4096;
    private static final int LONGEST_RUN = 30;
    /** Maximum distance between datagrams of one replay. */
    private static final int SEARCHED = 400;

    /** A datagram as it was sent. */
    record Recording(int from, int to, int path, byte[] message) {}

    private final List<Recording> tape = new ArrayList<>();
    private final RandomGenerator random;
    private int next = TAPE / 2;

    Eavesdropper(RandomGenerator random) {
        this.random = random;
    }

    /** Records a datagram. */
    void record(int from, int to, int path, byte[] message) {
        if (isPart(message)) return;
        Recording recording = new Recording(from, to, path, message);
        if (tape.size() < TAPE) {
            tape.add(recording);
            return;
        }
        tape.set(next, recording);
        next = next == TAPE - 1 ? TAPE / 2 : next + 1;
    }

    /**
     * Whether it is a part of a long message in a knet frame (version 1, type 0, number of parts in byte 11). Nothing
     * links these parts, so a replayed part can replace a current one. Nodes would then receive different messages, and
     * no receiver can detect it.
     */
    private static boolean isPart(byte[] message) {
        return message.length > 11 && message[0] == 1 && message[1] == 0 && message[11] > 1;
    }

    /** Chooses the datagrams to replay now. */
    List<Recording> draw() {
        List<Recording> run = new ArrayList<>();
        if (tape.isEmpty()) return run;
        int start = random.nextInt(tape.size());
        int length = 1 + random.nextInt(LONGEST_RUN);
        Recording first = tape.get(start);
        for (int i = start; i < Math.min(start + SEARCHED, tape.size()) && run.size() < length; i++) {
            Recording each = tape.get(i);
            if (each.from == first.from && each.to == first.to) run.add(each);
        }
        return run;
    }
}
