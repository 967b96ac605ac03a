package org.quorate.examples.proxmox;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.JoinInfo;
import org.quorate.JoinRequest;
import org.quorate.proxmox.ProxmoxNode;

/** Prints the guests of a Proxmox VE cluster, and then each one that is created, moved or deleted. */
public final class GuestLog {
    private GuestLog() {}

    /** Takes the node's name, an address of this host and, the first time, Proxmox's join information. */
    public static void main(String[] args) {
        if (args.length != 2 && args.length != 3)
            throw new IllegalArgumentException("expected the arguments NAME ADDRESS [JOIN_INFO]");
        ProxmoxNode.Builder builder = ProxmoxNode.builder()
                .nodeName(args[0])
                .dataDir(Path.of("data", args[0]))
                .link(0, args[1])
                .onProgress(step -> System.out.println(step.message()));
        if (args.length == 3)
            builder.joinIfAbsent(JoinRequest.of(JoinInfo.parse(args[2])).password(password()));
        try (ProxmoxNode pve = builder.start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(pve::close)); // the others need not wait for a timeout
            follow(pve, System.out::println);
            pve.cluster().whenClosed().join();
        }
    }

    @SuppressWarnings("SystemConsoleNull")
    private static char[] password() {
        if (System.console() == null) throw new IllegalStateException("join in a terminal, which hides the password");
        return System.console().readPassword("Password of root@pam: ");
    }

    static void follow(ProxmoxNode pve, Consumer<String> out) {
        Map<Integer, String> known = new TreeMap<>(); // the calls of a listener never overlap
        pve.files().watch("nodes", change -> {
            Map<Integer, String> now = new TreeMap<>();
            pve.guests().forEach(guest -> now.put(guest.id(), guest.node()));
            now.forEach((id, node) -> {
                String before = known.remove(id);
                if (before == null) out.accept(id + (change.isSnapshot() ? " is on " : " was created on ") + node);
                else if (!before.equals(node)) out.accept(id + " has moved from " + before + " to " + node);
            });
            known.forEach((id, node) -> out.accept(id + " was deleted from " + node));
            known.clear();
            known.putAll(now);
        });
    }
}
