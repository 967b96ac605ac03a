package org.quorate.qa.proxmox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A program on a host that uses the cluster's files for a test. It answers each line of a socket with one line: the result,
 * {@code done}, or {@code failed} and the reason. Paths are {@linkplain Listing#encode encoded}.
 */
abstract class Client {
    /** One write. */
    interface Write {
        void run() throws Exception;
    }

    /** Returns the answer to a command, or throws why it has failed. */
    abstract Object answer(String command, List<String> arguments) throws Exception;

    /** Ends the process when the test closes the socket. */
    final void serve(String socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            BufferedReader in = new BufferedReader(Channels.newReader(channel, UTF_8));
            for (String line; (line = in.readLine()) != null; )
                channel.write(UTF_8.encode(tryToAnswer(List.of(line.split(" "))).replace('\n', ' ') + "\n"));
        }
        Runtime.getRuntime().halt(0);
    }

    private String tryToAnswer(List<String> words) {
        try {
            return String.valueOf(answer(words.get(0), words.subList(1, words.size())));
        } catch (Exception failed) {
            return "failed " + describe(failed);
        }
    }

    String describe(Throwable failure) {
        return failure.toString();
    }

    /** Returns the bytes for the arguments {@code PATH SIZE SEED}. */
    static byte[] content(List<String> arguments) {
        return content(Integer.parseInt(arguments.get(1)), Long.parseLong(arguments.get(2)));
    }

    static byte[] content(int size, long seed) {
        byte[] bytes = new byte[size];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    /** Returns the median time of so many writes in a row, in nanoseconds. */
    static long median(String count, Write write) throws Exception {
        long[] nanos = new long[Integer.parseInt(count)];
        for (int i = 0; i < nanos.length; i++) {
            long start = System.nanoTime();
            write.run();
            nanos[i] = System.nanoTime() - start;
        }
        Arrays.sort(nanos);
        return nanos[nanos.length / 2];
    }
}
