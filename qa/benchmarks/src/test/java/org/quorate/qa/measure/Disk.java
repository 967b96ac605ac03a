package org.quorate.qa.measure;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;

/** Measures and cleans the disk of a benchmark. */
final class Disk {
    private static final int SYNCS = 200;
    private static final int BLOCK_BYTES = 4096;

    private Disk() {}

    /** Returns the median time to append 4 KiB to a file and sync it. */
    static double syncMillis(Path directory) throws IOException {
        return syncMillis(directory, BLOCK_BYTES);
    }

    /** Returns the median time to overwrite 4 KiB and sync them. No durable write can be faster. */
    static double overwriteMillis(Path directory) throws IOException {
        return syncMillis(directory, 0);
    }

    private static double syncMillis(Path directory, long stepBytes) throws IOException {
        long[] nanos = new long[SYNCS];
        Path file = directory.resolve("sync");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int i = 0; i < SYNCS; i++) {
                long before = System.nanoTime();
                channel.write(ByteBuffer.allocate(BLOCK_BYTES), i * stepBytes);
                channel.force(false);
                nanos[i] = System.nanoTime() - before;
            }
        }
        Files.delete(file);
        Arrays.sort(nanos);
        return nanos[SYNCS / 2] / 1e6;
    }

    /** Deletes a directory and everything in it. */
    static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
