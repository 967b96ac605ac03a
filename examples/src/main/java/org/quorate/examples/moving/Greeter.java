package org.quorate.examples.moving;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.quorate.ClusterManager;
import org.quorate.SingletonService;
import org.quorate.examples.Instance;

/** A web server that runs on one instance at a time. Type the name of an instance to move it there, with its counter. */
public final class Greeter {
    private Greeter() {}

    /** Takes the arguments of {@link Instance#start}. */
    public static void main(String[] args) throws IOException {
        try (ClusterManager node = Instance.start("greeter", args)) {
            SingletonService greeter = offer(node, args[1], System.out::println);
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
            for (String name = in.readLine(); name != null; name = in.readLine()) {
                try {
                    greeter.moveTo(name).join();
                } catch (CompletionException | IllegalArgumentException refused) {
                    System.out.println(refused.getMessage());
                }
            }
        }
    }

    static SingletonService offer(ClusterManager node, String address, Consumer<String> out) {
        return node.singleton("greeter", new GreeterTask(address, "Hello from " + node.self(), out));
    }
}
