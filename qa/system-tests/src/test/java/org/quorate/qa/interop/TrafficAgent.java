package org.quorate.qa.interop;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterManager;
import org.quorate.agent.Agent;
import org.quorate.agent.EventLog;
import org.quorate.agent.json.JsonObject;

/**
 * An agent whose node also sends and checks group messages as {@link GroupTraffic} does, with the same arguments. It
 * continues after that, so that its status can be asked.
 */
public final class TrafficAgent {
    private TrafficAgent() {}

    /** Runs until the process is killed; exits with code 1 as soon as the traffic is wrong. */
    public static void main(String[] args) throws Exception {
        CompletableFuture<ClusterManager> node = new CompletableFuture<>();
        Thread serving = serve(Path.of(args[0]), Path.of(args[1]), node);
        if (!new GroupTraffic(args).run(node.join())) System.exit(1);
        serving.join();
    }

    /** Makes an exception that ends any thread end the process. */
    static void haltOnUncaughtException() {
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            thrown.printStackTrace();
            Runtime.getRuntime().halt(3); // the test notices
        });
    }

    /** Runs an agent on a thread of its own, which ends the process. Completes {@code node} when it has started. */
    static Thread serve(Path conf, Path dataDir, CompletableFuture<ClusterManager> node) {
        PrintWriter out = new PrintWriter(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        Agent agent = new Agent(
                dataDir,
                conf,
                () -> ClusterManager.builder().config(conf).dataDir(dataDir),
                new EventLog(out, Clock.systemUTC()));
        agent.onStart(node::complete);
        Thread serving = new Thread(
                () -> System.exit(agent.run(new JsonObject().put("dataDir", dataDir.toString()))
                        .exitCode()),
                "agent");
        serving.start();
        return serving;
    }
}
