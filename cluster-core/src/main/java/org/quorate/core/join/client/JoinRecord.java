package org.quorate.core.join.client;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.core.files.FileFormat;
import org.quorate.core.files.NodeFiles;
import org.quorate.core.join.wire.JoinMessageCodec;
import org.quorate.core.join.wire.MemberAddress;
import org.quorate.core.json.StrictJson;
import org.quorate.core.json.StrictJson.Malformed;

/**
 * Describes a join: in the file {@code join.pending} while it is in progress, then in {@code join.members} for a node
 * that has not met the others yet.
 *
 * @param port the join port of the members
 * @param backup the directory under {@code backup} with the files of a former cluster; empty if there were none
 * @param members the members at the time of the join, with the fingerprints of their keys; empty until the admission
 */
public record JoinRecord(int port, String backup, List<MemberAddress> members) {
    public JoinRecord {
        members = List.copyOf(members);
    }

    public byte[] text() {
        return JoinMessageCodec.withMembers(new StrictJson(), members)
                .with("port", port)
                .with("backup", backup)
                .text();
    }

    /** Returns the join in progress in {@code directory}; empty if there is none. */
    public static Optional<JoinRecord> pending(Path directory) throws IOException {
        try {
            return read(directory, NodeFiles.JOIN_PENDING);
        } catch (Malformed damaged) {
            throw new IOException(directory.resolve(NodeFiles.JOIN_PENDING) + " is damaged: " + damaged.getMessage());
        }
    }

    /**
     * Returns the join of the node in {@code directory}; empty if the node created its cluster. Ignores a damaged file,
     * which is needed only until the node has met the others.
     */
    public static Optional<JoinRecord> complete(Path directory) throws IOException {
        try {
            return read(directory, NodeFiles.JOIN_MEMBERS);
        } catch (Malformed damaged) {
            return Optional.empty();
        }
    }

    private static Optional<JoinRecord> read(Path directory, String name) throws IOException, Malformed {
        if (!NodeFiles.isThere(directory, name)) return Optional.empty();
        StrictJson in = StrictJson.parse(NodeFiles.read(directory, name));
        FileFormat.check(directory.resolve(name), in);
        String backup = in.string("backup", 64);
        if (!backup.matches("[0-9TZ-]*")) throw new Malformed("the field backup is invalid");
        return Optional.of(new JoinRecord((int) in.number("port", 1, 65_535), backup, JoinMessageCodec.members(in)));
    }
}
