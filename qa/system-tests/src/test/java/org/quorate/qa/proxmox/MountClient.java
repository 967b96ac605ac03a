package org.quorate.qa.proxmox;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.interop.Await;

/** Uses {@code /etc/pve} of a host with pmxcfs, as Proxmox's tools do. */
final class MountClient extends Client {
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(10);

    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean keepsWriting;
    private FutureTask<Void> writer;

    /** Takes the test's socket. */
    public static void main(String[] args) throws IOException {
        new MountClient().serve(args[0]);
    }

    @Override
    Object answer(String command, List<String> arguments) throws Exception {
        Path path = arguments.isEmpty() ? null : path(arguments.get(0));
        switch (command) {
            case "put" -> Files.write(path, content(arguments));
            case "replace" -> replace(path, content(arguments));
            case "write" -> writeAt(path, content(arguments), Long.parseLong(arguments.get(3)));
            case "resize" -> resize(path, Long.parseLong(arguments.get(1)));
            case "mkdir" -> Files.createDirectory(path);
            case "delete" -> Files.delete(path);
            case "move" -> Files.move(path, path(arguments.get(1)), StandardCopyOption.ATOMIC_MOVE);
            case "move-to-new" -> Files.move(path, path(arguments.get(1)));
            case "touch" ->
                Files.setLastModifiedTime(path, FileTime.from(Long.parseLong(arguments.get(1)), TimeUnit.SECONDS));
            case "fill" -> fill(path, Integer.parseInt(arguments.get(1)), Integer.parseInt(arguments.get(2)));
            case "start-writing" -> startWriting(path);
            case "stop-writing" -> stopWriting();
            case "digest" -> {
                return Listing.digest(Files.readAllBytes(path));
            }
            case "writes" -> {
                return takeWrites();
            }
            case "time" -> {
                byte[] kibibyte = content(1024, 1);
                try (FileChannel file = FileChannel.open(path, CREATE, WRITE)) {
                    return median(arguments.get(1), () -> file.write(ByteBuffer.wrap(kibibyte), 0));
                }
            }
            default -> throw new AssertionError("unknown command " + command);
        }
        return "done";
    }

    /** Only a URI gives a path any bytes. */
    private static Path path(String encoded) {
        return Path.of(URI.create("file:///etc/pve/" + encoded));
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling("tmp." + ProcessHandle.current().pid());
        Files.write(temporary, content);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void writeAt(Path path, byte[] content, long offset) throws IOException {
        try (FileChannel file = FileChannel.open(path, WRITE)) {
            file.write(ByteBuffer.wrap(content), offset);
        }
    }

    /** Unlike a channel, this can also make a file longer. */
    private static void resize(Path path, long size) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(size);
        }
    }

    /** Makes so many files in directories of 1000. */
    private static void fill(Path directory, int files, int size) throws IOException {
        for (int i = 0; i < files; i++) {
            Path part = directory.resolve("d" + i / 1000);
            if (i % 1000 == 0) Files.createDirectories(part);
            Files.write(part.resolve("f" + i), content(size, i));
        }
    }

    /** Each write is one message to the group, so its time is how long the group has kept it waiting. */
    private void startWriting(Path path) throws IOException {
        FileChannel file = FileChannel.open(path, CREATE, WRITE);
        keepsWriting = true;
        writer = new FutureTask<>(() -> {
            try (file) {
                for (long i = 0; keepsWriting; i++) {
                    writeOnce(file, i);
                    Await.pass(BETWEEN_WRITES);
                }
            }
            return null;
        });
        new Thread(writer, "writer").start();
    }

    /** Writes to many places, so that a lost write stays visible. */
    private void writeOnce(FileChannel file, long number) {
        long start = System.nanoTime();
        try {
            file.write(ByteBuffer.wrap(content(8, number)), number % 1024 * 8);
        } catch (IOException refused) {
            System.out.println("a write has failed: " + refused);
            failures.incrementAndGet();
        }
        longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        writes.incrementAndGet();
    }

    private void stopWriting() throws InterruptedException, ExecutionException {
        keepsWriting = false;
        writer.get();
    }

    /** Waits for the write that is under way. Returns the longest time and the failures since the last call. */
    private String takeWrites() {
        long before = writes.get();
        while (keepsWriting && writes.get() == before) Await.pass(BETWEEN_WRITES);
        return longestNanos.getAndSet(0) + " " + failures.getAndSet(0);
    }
}
