package org.quorate.qa.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.quorate.interop.Await;
import org.quorate.interop.HostProcess;
import org.quorate.qa.interop.ControlSocket;

/** The test's end of a {@link MountClient} or a {@link NodeClient}. */
public record Remote(ControlSocket socket) {
    /** The longest write since the last look, and how many have failed. */
    public record Writes(Duration longest, int failures) {}

    /** Returns the answer to a command. */
    public String ask(String command) {
        return begin(command).join();
    }

    CompletableFuture<String> begin(String command) {
        return socket.ask(command);
    }

    /** Runs commands that have to succeed. */
    public void run(String... commands) {
        for (String each : commands) assertThat(ask(each)).as(each).isEqualTo("done");
    }

    /** Repeats a command until its answer contains {@code wanted}, and returns that answer. */
    public String await(String command, String wanted) {
        return Await.value(
                ProxmoxCluster.PATIENCE,
                command + " gives " + wanted,
                process()::tail,
                () -> Optional.of(ask(command)),
                answer -> answer.contains(wanted));
    }

    /** Waits until a node's files are current. */
    public void awaitCurrent() {
        await("status", "isCurrent=true");
    }

    /** Returns what has happened to the writes of a mount after {@code start-writing}. */
    public Writes writes() {
        String[] words = ask("writes").split(" ");
        return new Writes(Duration.ofNanos(Long.parseLong(words[0])), Integer.parseInt(words[1]));
    }

    Listing listing(String command) {
        return Listing.of(List.of(ask(command).split(";")));
    }

    /** Returns the process. */
    public HostProcess process() {
        return socket.process();
    }

    /** Ends the process without a word to the other nodes. */
    public void kill() {
        process().signal("KILL");
        int unused = process().awaitExit(ProxmoxCluster.PATIENCE);
    }
}
