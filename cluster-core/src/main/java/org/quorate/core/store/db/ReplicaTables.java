package org.quorate.core.store.db;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.GroupMember;
import org.quorate.NodeId;
import org.quorate.core.store.replica.Checkpoint;
import org.quorate.core.store.replica.DurableState;
import org.quorate.core.store.replica.LogChange;
import org.quorate.core.store.replica.LogEntry;
import org.quorate.core.store.replica.LogEntryCodec;
import org.quorate.core.store.replica.ViewId;
import org.quorate.core.store.tree.Digest;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.store.tree.TreeLimits;

/**
 * The tables with the state of the replica, which pmxcfs ignores: {@code quorate_state} with one row, and {@code
 * quorate_log} with the log.
 */
final class ReplicaTables {
    private static final String CREATE_STATE = """
            CREATE TABLE quorate_state (
                store TEXT NOT NULL,
                replica TEXT NOT NULL,
                ring INTEGER NOT NULL,
                change INTEGER NOT NULL,
                position INTEGER NOT NULL,
                voters TEXT NOT NULL,
                requests TEXT NOT NULL,
                members TEXT NOT NULL,
                version INTEGER NOT NULL,
                digest BLOB NOT NULL,
                max_bytes INTEGER NOT NULL,
                max_entries INTEGER NOT NULL,
                journal INTEGER NOT NULL)""";

    private static final String CREATE_LOG =
            "CREATE TABLE quorate_log (position INTEGER PRIMARY KEY NOT NULL, entry BLOB NOT NULL)";

    private final PreparedStatement update;
    private final PreparedStatement deleteBefore;
    private final PreparedStatement deleteFrom;
    private final PreparedStatement append;

    ReplicaTables(Connection connection) throws SQLException {
        update = connection.prepareStatement("UPDATE quorate_state SET store = ?, ring = ?, change = ?, position = ?,"
                + " voters = ?, requests = ?, members = ?, version = ?, digest = ?, max_bytes = ?, max_entries = ?,"
                + " journal = ?");
        deleteBefore = connection.prepareStatement("DELETE FROM quorate_log WHERE position < ?");
        deleteFrom = connection.prepareStatement("DELETE FROM quorate_log WHERE position >= ?");
        append = connection.prepareStatement("INSERT INTO quorate_log VALUES (?, ?)");
    }

    /** Creates the tables of a new replica, whose tree is empty. */
    static void create(Connection connection, UUID replica) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(CREATE_STATE);
            statement.execute(CREATE_LOG);
            statement.execute(String.format(
                    Locale.ROOT,
                    "INSERT INTO quorate_state VALUES ('%s', '%s', 0, 0, 0, '', '', '', 0, zeroblob(%d), %d, %d, 0)",
                    DurableState.NO_STORE,
                    replica,
                    Digest.BYTES,
                    TreeLimits.DEFAULT.bytes(),
                    TreeLimits.DEFAULT.entries()));
        }
    }

    /** Adds what the first format of the file lacks. */
    static void upgrade(Statement statement) throws SQLException {
        statement.execute("ALTER TABLE quorate_state ADD COLUMN journal INTEGER NOT NULL DEFAULT 0");
    }

    /**
     * Writes a change.
     *
     * @param tree the data at its checkpoint
     * @param journal the generation of the {@link Journal} that continues the log
     */
    void write(LogChange change, Tree tree, long journal) throws SQLException {
        writeState(change, tree, journal);
        delete(deleteBefore, change.first());
        delete(deleteFrom, change.from());
        long position = change.from();
        for (LogEntry entry : change.entries()) {
            append.setLong(1, position++);
            append.setBytes(2, LogEntryCodec.encode(entry));
            append.executeUpdate();
        }
    }

    private static void delete(PreparedStatement entries, long position) throws SQLException {
        entries.setLong(1, position);
        entries.executeUpdate();
    }

    private void writeState(LogChange change, Tree tree, long journal) throws SQLException {
        Checkpoint checkpoint = change.checkpoint();
        update.setString(1, change.store().toString());
        update.setLong(2, change.epoch().ring());
        update.setLong(3, change.epoch().change());
        update.setLong(4, checkpoint.position());
        update.setString(5, text(checkpoint.voters()));
        update.setString(6, text(checkpoint.lastNumbers()));
        update.setString(7, text(checkpoint.members()));
        update.setLong(8, tree.version());
        update.setBytes(9, tree.digest().bytes());
        update.setLong(10, tree.limits().bytes());
        update.setInt(11, tree.limits().entries());
        update.setLong(12, journal);
        update.executeUpdate();
    }

    /**
     * What a database contains.
     *
     * @param version of the tree when the replica last wrote it
     * @param digest of this tree
     * @param journal the generation of the {@link Journal} that continues the log
     */
    record Content(DurableState state, TreeLimits limits, long version, byte[] digest, long journal) {}

    /** Reads both tables. */
    static Content read(Connection connection) throws SQLException, DamagedFileException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT store, replica, ring, change, position, voters,"
                        + " requests, members, max_bytes, max_entries, version, digest, journal FROM quorate_state")) {
            if (!row.next()) throw new DamagedFileException("the state of the replica is missing");
            Checkpoint checkpoint = new Checkpoint(
                    row.getLong(5),
                    map(row.getString(6), node -> NodeId.of(Integer.parseInt(node))),
                    map(row.getString(7), Long::valueOf),
                    members(row.getString(8)));
            SortedMap<Long, LogEntry> log = readLog(connection);
            DurableState state = new DurableState(
                    UUID.fromString(row.getString(1)),
                    UUID.fromString(row.getString(2)),
                    new ViewId(row.getLong(3), row.getLong(4)),
                    checkpoint,
                    log.isEmpty() ? checkpoint.position() + 1 : log.firstKey(),
                    List.copyOf(log.values()));
            if (!log.isEmpty() && state.length() != log.lastKey()) throw new DamagedFileException("the log has gaps");
            return new Content(
                    state,
                    new TreeLimits(row.getLong(9), row.getInt(10)),
                    row.getLong(11),
                    row.getBytes(12),
                    row.getLong(13));
        } catch (IllegalArgumentException invalid) {
            throw new DamagedFileException("the state of the replica is invalid: " + invalid.getMessage());
        }
    }

    private static SortedMap<Long, LogEntry> readLog(Connection connection) throws SQLException, DamagedFileException {
        SortedMap<Long, LogEntry> log = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT position, entry FROM quorate_log")) {
            while (rows.next()) {
                long position = rows.getLong(1);
                log.put(
                        position,
                        LogEntryCodec.decode(rows.getBytes(2))
                                .orElseThrow(() -> new DamagedFileException("log entry " + position + " is invalid")));
            }
        }
        return log;
    }

    private static String text(Map<UUID, ?> values) {
        return values.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }

    private static String text(List<GroupMember> members) {
        return members.stream().map(GroupMember::toString).collect(Collectors.joining(" "));
    }

    private static List<GroupMember> members(String text) {
        List<GroupMember> members = new ArrayList<>();
        for (String each : text.split(" ")) {
            int colon = each.indexOf(':');
            if (colon > 0)
                members.add(new GroupMember(
                        NodeId.of(Integer.parseInt(each.substring(0, colon))),
                        Integer.parseUnsignedInt(each.substring(colon + 1))));
        }
        return members;
    }

    private static <V> SortedMap<UUID, V> map(String text, Function<String, V> value) {
        SortedMap<UUID, V> map = new TreeMap<>();
        for (String each : text.split(" ")) {
            int equals = each.indexOf('=');
            if (equals > 0)
                map.put(UUID.fromString(each.substring(0, equals)), value.apply(each.substring(equals + 1)));
        }
        return map;
    }
}
