package org.quorate.core.store;

import java.util.Optional;
import java.util.Set;
import org.quorate.ClusterException.Code;
import org.quorate.NodeId;
import org.quorate.core.store.lease.HandoverInput;
import org.quorate.core.store.lease.LeaseChange;
import org.quorate.core.store.lease.LeaseCodec;
import org.quorate.core.store.lease.LeaseCommand;
import org.quorate.core.store.lease.LeaseInput;
import org.quorate.core.store.lease.LeaseTable;
import org.quorate.core.store.replica.LogEntry;
import org.quorate.core.store.replica.Rules;
import org.quorate.core.store.replica.StateMachine;
import org.quorate.core.store.tree.Outcome;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.store.tree.TreeCommand;
import org.quorate.core.store.tree.TreeCommandCodec;
import org.quorate.core.store.tree.TreeEdit;
import org.quorate.core.store.tree.TreeReader;
import org.quorate.core.store.tree.TreeWriter;
import org.quorate.engine.BrokenInvariantException;

/**
 * The tree of a replica: applies the log, and adds each version to the history, where readers and watches find it.
 * Confined to the event loop.
 */
final class ReplicatedTree implements StateMachine {
    private final TreeHistory history;
    private final Watches watches;
    private final StoreRequests requests;
    private final LeaseDriver leases;
    private LeaseTable table;
    /** Invariant: each change raises its version. */
    private Tree tree;

    private int rules = Rules.FIRST;
    private boolean isVisible;

    /**
     * Creates the tree of a replica.
     *
     * @param isVisible false if readers keep what the history has until {@link #show}
     */
    ReplicatedTree(
            Tree tree,
            boolean isVisible,
            TreeHistory history,
            Watches watches,
            StoreRequests requests,
            LeaseDriver leases) {
        this.tree = tree;
        this.history = history;
        this.watches = watches;
        this.requests = requests;
        this.leases = leases;
        table = leases.load(tree);
        if (isVisible) show();
    }

    /** Returns the newest version. */
    Tree tree() {
        return tree;
    }

    /** Lets readers see this tree from now on. */
    void show() {
        if (isVisible) return;
        isVisible = true;
        restart();
    }

    private void restart() {
        if (!isVisible) return;
        history.restart(tree);
        requests.changed(tree);
        watches.changed();
    }

    @Override
    public void apply(long position, LogEntry entry, long ticket) {
        if (entry instanceof LogEntry.Epoch epoch) {
            table.begin(epoch.epoch(), epoch.members());
            storeLeases(0, 0);
        } else if (entry instanceof LogEntry.Request request) {
            Optional<LeaseCommand> command = LeaseCodec.decode(request.command());
            if (command.isPresent()) changeLeases(position, request, command.get(), ticket);
            else changeTree(request, ticket);
        }
    }

    @Override
    public void useRules(int newRules) {
        rules = newRules;
        requests.useRules(newRules);
    }

    @Override
    public void rulesRaised() {
        Tree next = TreeEdit.afterFirstRules(tree);
        if (next != tree) replace(next);
    }

    private void changeLeases(long position, LogEntry.Request request, LeaseCommand command, long ticket) {
        Optional<Outcome.Refused> refusal = rules == Rules.FIRST
                ? table.apply(position, request.timeMillis(), command)
                : table.applyBounded(position, request.timeMillis(), command, tree);
        storeLeases(request.timeMillis(), request.writer().value());
        HandoverInput.HandedOver.of(command).ifPresent(leases::note);
        if (leases.decided(ticket, refusal)) return;
        refusal.ifPresentOrElse(why -> requests.refused(ticket, why), () -> requests.done(ticket, tree));
    }

    private void storeLeases(long timeMillis, int writer) {
        LeaseChange change = table.takeChange();
        if (change.entries().isEmpty()) return;
        replace(TreeEdit.withLeases(tree, change.entries(), timeMillis, writer));
        leases.note(new LeaseInput.Changed(change));
    }

    private void changeTree(LogEntry.Request request, long ticket) {
        Outcome outcome = outcome(request);
        if (outcome instanceof Outcome.Applied applied) {
            replace(applied.tree());
            requests.done(ticket, tree);
        } else if (outcome instanceof Outcome.Refused refused) {
            if (!leases.decided(ticket, Optional.of(refused))) requests.refused(ticket, refused);
        }
    }

    @Override
    public void left(Set<NodeId> nodes) {
        Tree without = rules == Rules.FIRST
                ? TreeEdit.withoutEphemeral(tree, nodes)
                : TreeEdit.withoutEphemeralAndDirectories(tree, nodes);
        if (without != tree) replace(without);
    }

    private void replace(Tree next) {
        if (next.version() <= tree.version())
            throw new BrokenInvariantException(
                    "a change takes the store from version " + tree.version() + " to " + next.version());
        tree = next;
        if (!isVisible) return;
        history.add(tree, table.heapBytes());
        requests.changed(tree);
        watches.changed();
    }

    private Outcome outcome(LogEntry.Request request) {
        Optional<TreeCommand> command = TreeCommandCodec.decode(request.command());
        if (command.isEmpty())
            return new Outcome.Refused(Code.INCOMPATIBLE, "", "this release cannot read the change; update all nodes");
        int writer = request.writer().value();
        return rules == Rules.FIRST
                ? TreeEdit.apply(tree, command.get(), request.timeMillis(), writer)
                : TreeEdit.applyBounded(tree, command.get(), request.timeMillis(), writer, table.heapBytes());
    }

    @Override
    public long digest() {
        return tree.digest().a();
    }

    @Override
    public Snapshot snapshot() {
        return new TreeWriter(tree)::next;
    }

    @Override
    public Restoration restore() {
        if (isVisible) history.shorten(); // makes room for the second tree
        TreeReader reader = new TreeReader(history.newest());
        return new Restoration() {
            @Override
            public void add(byte[] piece) {
                reader.add(piece);
            }

            @Override
            public boolean finish() {
                Optional<Tree> received = reader.finish();
                received.ifPresent(complete -> {
                    tree = complete;
                    table = leases.load(complete);
                    restart();
                });
                return received.isPresent();
            }
        };
    }
}
