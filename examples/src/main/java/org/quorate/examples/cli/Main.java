package org.quorate.examples.cli;

/**
 * The former name of {@link org.quorate.cli.Main}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        org.quorate.cli.Main.main(args);
    }
}
