package org.quorate.examples.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.quorate.examples.agent.AdminClient;
import org.quorate.examples.agent.AdminException;
import org.quorate.examples.job.GuardedCommand;
import org.quorate.examples.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate --data-dir D lock NAME -- COMMAND}. */
@Command(
        name = "lock",
        description = {
            "Runs a command while it holds a lock of the cluster: lock NAME -- COMMAND.",
            "QUORATE_TOKEN contains the fencing token. If the lease is not renewed, the command and its descendants get"
                    + " SIGTERM, and SIGKILL before it expires.",
            "Exit code: that of the command; 4 if the lock was not acquired; 75 if it was lost."
        })
final class LockCommand extends QuorateCommand implements Callable<Integer> {
    private static final int LOST = 75;

    @Parameters(index = "0", paramLabel = "NAME", description = "name of the lock")
    private String name = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "the program and its arguments")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeArgument.class,
            description = "give up after this time, such as 30s; 0: if the lock is held (default: never)")
    private @Nullable Duration wait;

    @Option(
            names = "--at-once",
            description = "if this node is lost, let the next holder start before the lease expires;"
                    + " only for resources that check the token")
    private boolean atOnce;

    @Override
    public Integer call() {
        JsonObject request =
                new JsonObject().put("command", "lock").put("name", name).put("atOnce", atOnce);
        if (wait != null) request.put("waitMillis", wait.toMillis());
        CompletableFuture<Void> ended = new CompletableFuture<>();
        AdminException lost;
        try (AdminClient agent = AdminClient.connect(dataDir());
                GuardedCommand command = GuardedCommand.prepare(words)) {
            JobSupervisor supervisor = new JobSupervisor(agent, command);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> cancel(supervisor, ended), "lock-stop"));
            Optional<AdminException> failure = supervisor.run(request, TIMEOUT);
            if (!command.isStarted()) throw failure.orElse(new AdminException("stopped waiting for the lock"));
            if (failure.isEmpty()) return command.exitCode();
            lost = failure.get();
        } catch (IOException failure) {
            throw new CliFailure("cannot run the command: " + failure.getMessage());
        } finally {
            ended.complete(null);
        }
        progress("lost the lock \"" + name + "\": " + lost.getMessage());
        return LOST;
    }

    private static void cancel(JobSupervisor supervisor, CompletableFuture<Void> ended) {
        supervisor.cancel();
        ended.join();
    }
}
