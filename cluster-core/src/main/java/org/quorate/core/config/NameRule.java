package org.quorate.core.config;

import java.util.Optional;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;

/**
 * The rule for names of nodes and clusters: letters, digits and hyphens, but no hyphen at either end. Case is kept and
 * significant. Source: pvecm.md 3; the length of a node's name is that of a DNS label.
 */
public enum NameRule {
    /** The name of a node, at most 63 characters. */
    NODE("node", 63),
    /** The name of a cluster, at most 15 characters. */
    CLUSTER("cluster", 15);

    private final String word;
    private final int maxChars;

    NameRule(String word, int maxChars) {
        this.word = word;
        this.maxChars = maxChars;
    }

    /** Returns the maximum length. */
    public int maxChars() {
        return maxChars;
    }

    /** Returns the problem of {@code name}; empty if it is valid. */
    public Optional<Problem> problemOf(String name) {
        if (name.isEmpty()) return Optional.of(Problem.EMPTY);
        if (name.length() > maxChars) return Optional.of(Problem.TOO_LONG);
        if (!name.chars().allMatch(c -> c == '-' || isLetterOrDigit(c))) return Optional.of(Problem.WRONG_CHARACTER);
        if (name.startsWith("-") || name.endsWith("-")) return Optional.of(Problem.HYPHEN_AT_AN_END);
        return Optional.empty();
    }

    /** Returns the problem of a host name without its domain as the name of a node; empty if it is valid. */
    public static Optional<Problem> problemOfHostName(String name) {
        return name.equalsIgnoreCase("localhost") ? Optional.of(Problem.EVERY_HOST) : NODE.problemOf(name);
    }

    /** Describes the problem and the valid names. */
    public String message(Problem problem, String name) {
        return describe(problem, name) + (this == NODE ? "; choose another node name" : "");
    }

    private String describe(Problem problem, String name) {
        String what = "the name of a " + word + " ";
        String shown = "\"" + (name.length() > 80 ? name.substring(0, 80) + "..." : name) + "\" ";
        return switch (problem) {
            case EMPTY -> what + "is empty; give it 1 to " + maxChars + " letters, digits or hyphens";
            case TOO_LONG -> shown + "has " + name.length() + " characters; " + what + "has at most " + maxChars;
            case WRONG_CHARACTER ->
                shown + "has an invalid character; " + what + "consists of letters, digits and hyphens";
            case HYPHEN_AT_AN_END ->
                shown + "begins or ends with a hyphen; " + what + "begins and ends with a letter or digit";
            case EVERY_HOST -> "the name of this host is " + name + ", which every host has";
        };
    }

    /**
     * Returns {@code name}.
     *
     * @throws ClusterException with {@link Code#NAME_INVALID} if it is invalid
     */
    public String checked(String name) {
        problemOf(name).ifPresent(problem -> {
            throw new ClusterException(Code.NAME_INVALID, message(problem, name));
        });
        return name;
    }

    private static boolean isLetterOrDigit(int c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    /** The problems of a name. */
    public enum Problem {
        /** The name is empty. */
        EMPTY,
        /** The name has more than {@link NameRule#maxChars} characters. */
        TOO_LONG,
        /** The name has a character other than letters a to z, digits and hyphens. */
        WRONG_CHARACTER,
        /** The name begins or ends with a hyphen. */
        HYPHEN_AT_AN_END,
        /** Every host calls itself by this name. */
        EVERY_HOST
    }
}
