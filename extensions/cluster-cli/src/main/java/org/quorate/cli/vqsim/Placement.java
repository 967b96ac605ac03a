package org.quorate.cli.vqsim;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.quorate.NodeId;

/**
 * Nodes and their partition, written as {@code [P:]N[,N...]}.
 *
 * @param partition 0 or more
 * @param nodes in the order of the text
 */
record Placement(int partition, List<NodeId> nodes) {
    private static final int MAX_DIGITS = 5;

    /** Parses one word. Reports invalid numbers to {@code error} and ignores them. */
    static Placement parse(String word, Consumer<String> error) {
        int colon = word.indexOf(':');
        int partition =
                colon < 0 ? 0 : partition(word.substring(0, colon), error).orElse(0);
        List<NodeId> nodes = new ArrayList<>();
        for (String text : word.substring(colon + 1).split(",", -1)) {
            OptionalInt id = number(text);
            if (id.isPresent() && id.getAsInt() >= 1 && id.getAsInt() <= NodeId.MAX)
                nodes.add(NodeId.of(id.getAsInt()));
            else error.accept("'" + text + "' is not a node id, which is a number from 1 to " + NodeId.MAX);
        }
        return new Placement(partition, List.copyOf(nodes));
    }

    /** Parses the number of a partition; reports an invalid number to {@code error}. */
    static OptionalInt partition(String text, Consumer<String> error) {
        OptionalInt number = number(text);
        if (number.isEmpty()) error.accept("'" + text + "' is not the number of a partition");
        return number;
    }

    /** Parses a number of at most five digits. */
    static OptionalInt number(String text) {
        boolean digits =
                !text.isEmpty() && text.length() <= MAX_DIGITS && text.chars().allMatch(Character::isDigit);
        return digits ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
    }
}
