package org.quorate.cli.quickstart;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints the steps of an example, and the events of its nodes if they are wanted or explain a failure. */
final class Narrator {
    /** How the user has called the launcher, which sets this property. */
    static final String COMMAND = System.getProperty("quorate.command", "quorate");

    private static final String INDENT = " ".repeat(10);

    private final PrintWriter out;
    private final ExampleClock clock;
    private final boolean verbose;

    Narrator(PrintWriter out, ExampleClock clock, boolean verbose) {
        this.out = out;
        this.clock = clock;
        this.verbose = verbose;
    }

    /** Runs the steps and closes the nodes. Adds the events to the message of a {@link QuickstartFailure}. */
    void tell(List<ObservedNode> nodes, Runnable steps) {
        try {
            steps.run();
        } catch (QuickstartFailure failure) {
            throw new QuickstartFailure(
                    failure.getMessage() + "\n" + events(nodes).stripTrailing());
        } finally {
            nodes.forEach(ObservedNode::close);
        }
        if (verbose) print(events(nodes));
        print("\nAll steps succeeded in " + since(Duration.ZERO) + ".\n");
    }

    /** Begins a step. */
    void step(String text) {
        print("\n" + String.format(Locale.ROOT, "[%7s] ", since(Duration.ZERO)) + text + "\n");
    }

    /** Continues a step. */
    void line(String text) {
        print(INDENT + text + "\n");
    }

    /** Returns the time that has passed since the clock showed {@code start}, as text. */
    String since(Duration start) {
        return ExampleClock.seconds(clock.elapsed().minus(start));
    }

    void print(String text) {
        out.print(text);
        out.flush();
    }

    private static String events(List<ObservedNode> nodes) {
        return nodes.stream()
                .map(node -> "\nEvents of node " + node.id() + ":\n" + node.events())
                .collect(Collectors.joining());
    }
}
