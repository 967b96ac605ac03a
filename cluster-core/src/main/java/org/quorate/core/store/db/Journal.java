package org.quorate.core.store.db;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.quorate.core.files.BlockFile;
import org.quorate.core.store.replica.LogEntry;
import org.quorate.core.store.replica.LogEntryCodec;

/**
 * The log entries that are durable, but not in the database yet. Each {@link #append} is one record and one {@code
 * fdatasync}. A record begins a new block, so a crash in the middle of a write cannot harm an earlier one.
 *
 * <p>Two files take turns: while the database takes over the records of one <i>generation</i>, those of the next go to
 * the other file. The database names the first generation that it lacks. Records of other ones are ignored, so the
 * files are overwritten without being emptied. Generations begin at a random number, so no value can pose as a record.
 *
 * <table>
 * <caption>A record, little-endian</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>0</td><td>4</td><td>CRC-32C of the rest</td></tr>
 * <tr><td>4</td><td>4</td><td>length of the record</td></tr>
 * <tr><td>8</td><td>8</td><td>generation; its lowest bit is the number of the file</td></tr>
 * <tr><td>16</td><td>8</td><td>position of the first entry</td></tr>
 * <tr><td>24</td><td></td><td>each entry: length 4, then as in {@link LogEntryCodec}</td></tr>
 * </table>
 *
 * <p>Not thread-safe. After an exception, close the journal.
 */
final class Journal implements AutoCloseable {
    /** A generation of this size is full. The replica asks for a checkpoint after 8 MiB of entries. */
    static final int FULL_BYTES = 16 << 20;

    /** Maximum size of a record. */
    static final int MAX_RECORD_BYTES = 4 << 20;

    private static final int LENGTH_AT = 4;
    private static final int GENERATION_AT = 8;
    private static final int POSITION_AT = 16;
    private static final int HEADER_BYTES = 24;

    private final List<BlockFile> files = new ArrayList<>();
    private long generation;
    private long offset;

    private Journal() {}

    /** Returns the two files beside a database. They exist while it is open, and after a crash. */
    static List<Path> paths(Path database) {
        String name = database.getFileName() + "-log";
        return List.of(database.resolveSibling(name + 0), database.resolveSibling(name + 1));
    }

    /** Opens the files, or creates them. Call {@link #begin} before the first {@link #append}. */
    static Journal open(Path database) throws IOException {
        Journal journal = new Journal();
        try {
            for (Path path : paths(database)) journal.files.add(BlockFile.open(path));
            return journal;
        } catch (Throwable failed) {
            journal.close();
            throw failed;
        }
    }

    /**
     * Returns the entries of generation {@code first} and of the next one. A record that a crash has left incomplete is
     * ignored.
     *
     * @param from the position at which they have to begin
     * @throws DamagedFileException if a record is missing before another one, and so had been confirmed
     */
    List<LogEntry> read(long first, long from) throws IOException, DamagedFileException {
        List<LogEntry> entries = new ArrayList<>();
        read(first, from, entries);
        read(first + 1, from, entries);
        return entries;
    }

    private void read(long wanted, long from, List<LogEntry> entries) throws IOException, DamagedFileException {
        BlockFile file = file(wanted);
        for (long at = 0; at < Math.min(file.size(), FULL_BYTES); ) {
            ByteBuffer record = record(file, at, wanted);
            at += BlockFile.roundUp(Math.max(1, record.limit()));
            if (!record.hasRemaining()) continue;
            if (record.getLong(POSITION_AT) != from + entries.size())
                throw new DamagedFileException("log entry " + (from + entries.size()) + " is missing in its journal");
            decode(record.position(HEADER_BYTES), entries);
        }
    }

    /** Returns the record at an offset; no bytes if there is no complete one of this generation. */
    private static ByteBuffer record(BlockFile file, long at, long generation) throws IOException {
        ByteBuffer header = wrap(file.read(at, HEADER_BYTES));
        int length = header.getInt(LENGTH_AT);
        if (header.getLong(GENERATION_AT) != generation || length < HEADER_BYTES || length > MAX_RECORD_BYTES)
            return header.limit(0);
        byte[] bytes = file.read(at, length);
        return header.getInt(0) == checksum(bytes) ? wrap(bytes) : header.limit(0);
    }

    private static void decode(ByteBuffer record, List<LogEntry> entries) throws DamagedFileException {
        while (record.hasRemaining()) {
            int length = record.remaining() < Integer.BYTES ? -1 : record.getInt();
            if (length < 0 || length > record.remaining()) throw invalidEntry();
            byte[] entry = new byte[length];
            record.get(entry);
            entries.add(LogEntryCodec.decode(entry).orElseThrow(Journal::invalidEntry));
        }
    }

    private static DamagedFileException invalidEntry() {
        return new DamagedFileException("its journal has an invalid entry");
    }

    private static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int checksum(byte[] record) {
        CRC32C crc = new CRC32C();
        crc.update(record, LENGTH_AT, record.length - LENGTH_AT);
        return (int) crc.getValue();
    }

    private BlockFile file(long of) {
        return files.get((int) (of & 1));
    }

    long generation() {
        return generation;
    }

    /** Starts a generation. The database must have everything that its file contains. */
    void begin(long next) {
        generation = next;
        offset = 0;
    }

    /** Whether nothing has ever been written to the files. */
    boolean isEmpty() {
        return file(0).size() == 0 && file(1).size() == 0;
    }

    /** Whether the next generation has to begin before the next {@link #append}. */
    boolean isFull() {
        return offset >= FULL_BYTES;
    }

    /**
     * Appends entries, which begin at position {@code from}. They are on disk when this method returns.
     *
     * @return false if they are too large for a record
     */
    boolean append(long from, List<LogEntry> entries) throws IOException {
        if (entries.isEmpty()) return true;
        int length = HEADER_BYTES;
        for (LogEntry entry : entries) {
            length += Integer.BYTES + LogEntryCodec.bytes(entry);
            if (length > MAX_RECORD_BYTES) return false;
        }
        byte[] bytes = new byte[length];
        ByteBuffer record = wrap(bytes).position(LENGTH_AT);
        record.putInt(length).putLong(generation).putLong(from);
        for (LogEntry entry : entries) LogEntryCodec.write(record.putInt(LogEntryCodec.bytes(entry)), entry);
        record.putInt(0, checksum(bytes));
        file(generation).write(offset, bytes);
        offset += BlockFile.roundUp(length);
        return true;
    }

    /** Closes and deletes the files, because the database has everything. */
    void delete() throws IOException {
        for (BlockFile file : files) file.delete();
    }

    @Override
    public void close() {
        files.forEach(BlockFile::close);
    }
}
