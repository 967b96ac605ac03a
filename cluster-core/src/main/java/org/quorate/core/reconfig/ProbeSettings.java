package org.quorate.core.reconfig;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.core.json.StrictJson;
import org.quorate.core.json.StrictJson.Malformed;

/**
 * How the members probe the new addresses of a change before it is made.
 *
 * @param key 32 random bytes in hexadecimal, only for this change, which authenticate the packets
 * @param millis how long a member waits for the others
 * @param nodes who takes part
 */
record ProbeSettings(String key, int millis, SortedSet<Integer> nodes) {
    /** Length of the key in characters. */
    static final int KEY_CHARS = 64;

    private static final int MAX_MILLIS = 60_000;
    private static final int MAX_NODES = 1024;

    StrictJson json() {
        return new StrictJson()
                .with("key", key)
                .with("millis", millis)
                .withStrings("nodes", nodes.stream().map(String::valueOf).toList());
    }

    /** Reads the field {@code probing} of a request. */
    static Optional<ProbeSettings> of(StrictJson request) throws Malformed {
        Optional<StrictJson> in = request.optionalObject("probing");
        if (in.isEmpty()) return Optional.empty();
        String key = in.get().string("key", KEY_CHARS);
        if (!key.matches("[0-9a-f]{" + KEY_CHARS + "}")) throw new Malformed("the field key is invalid");
        TreeSet<Integer> nodes = new TreeSet<>();
        for (String id : in.get().strings("nodes", MAX_NODES, 5)) {
            if (!id.matches("[0-9]{1,5}")) throw new Malformed("the field nodes is invalid");
            nodes.add(Integer.parseInt(id));
        }
        return Optional.of(new ProbeSettings(key, (int) in.get().number("millis", 1, MAX_MILLIS), nodes));
    }

    /** Returns this without the key. */
    @Override
    public String toString() {
        return "probes between nodes " + nodes + " for " + millis + " ms";
    }
}
