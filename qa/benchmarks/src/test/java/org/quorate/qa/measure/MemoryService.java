package org.quorate.qa.measure;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import org.quorate.Lease;
import org.quorate.MovableTask;

/** One node's instance of a service whose state is an array. It copies the pages that have changed. */
final class MemoryService implements MovableTask {
    static final int PAGE = 1024;
    private static final int END = -1;

    final byte[] memory;
    volatile long finishNanos;
    volatile long startNanos;

    private final SplittableRandom random = new SplittableRandom(1); // guarded by this, like the others
    private BitSet changed = new BitSet();
    private boolean isPaused;

    MemoryService(int bytes) {
        memory = new byte[bytes];
        new SplittableRandom().nextBytes(memory);
    }

    /** Changes so many random pages, unless the service is paused. Returns how many. */
    synchronized int change(int pages) {
        if (isPaused) return 0;
        for (int i = 0; i < pages; i++) {
            int page = random.nextInt(memory.length / PAGE);
            Arrays.fill(memory, page * PAGE, (page + 1) * PAGE, (byte) random.nextInt());
            changed.set(page);
        }
        return pages;
    }

    private synchronized BitSet takeChanged(boolean pause) {
        isPaused = pause;
        BitSet taken = changed;
        changed = new BitSet();
        return taken;
    }

    private void write(BitSet pages, OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        for (int first = pages.nextSetBit(0); first >= 0; ) {
            int end = pages.nextClearBit(first);
            out.writeInt(first * PAGE);
            out.writeInt((end - first) * PAGE);
            out.write(memory, first * PAGE, (end - first) * PAGE);
            first = pages.nextSetBit(end);
        }
        out.writeInt(END);
    }

    @Override
    public synchronized AutoCloseable start(Lease lease) {
        isPaused = false;
        return () -> {};
    }

    @Override
    public synchronized Departure depart() {
        changed.set(0, memory.length / PAGE);
        return new Departure() {
            @Override
            public void copy(OutputStream out) throws IOException {
                if (memory.length > PAGE) write(takeChanged(false), out);
            }

            @Override
            public void finish(OutputStream out) throws IOException {
                finishNanos = System.nanoTime();
                write(takeChanged(true), out);
            }

            @Override
            public void cancel() {
                takeChanged(false);
            }
        };
    }

    @Override
    public Arrival arrive() {
        return new Arrival() {
            @Override
            public void receive(InputStream stream) throws IOException {
                DataInputStream in = new DataInputStream(stream);
                for (int offset; (offset = in.readInt()) != END; ) in.readFully(memory, offset, in.readInt());
            }

            @Override
            public AutoCloseable start(Lease lease) {
                AutoCloseable started = MemoryService.this.start(lease);
                startNanos = System.nanoTime();
                return started;
            }

            @Override
            public void cancel() {}
        };
    }
}
