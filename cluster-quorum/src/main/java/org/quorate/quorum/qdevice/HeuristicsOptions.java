package org.quorate.quorum.qdevice;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.quorum.vote.OptionReader;
import org.quorate.quorum.vote.VoteOptions;

/**
 * The section {@code quorum.device.heuristics}. Source: corosync-qdevice(8).
 *
 * @param timeoutNanos limit of a run after connecting, and of a regular run
 * @param syncTimeoutNanos limit of a run at a membership change
 * @param intervalNanos time between regular runs
 * @param commands each a program and its arguments
 */
public record HeuristicsOptions(
        Mode mode, long timeoutNanos, long syncTimeoutNanos, long intervalNanos, List<List<String>> commands) {
    private static final String SECTION = "device.heuristics.";
    private static final int MAX_COMMANDS = 32;

    /** When heuristics run. */
    public enum Mode {
        OFF,
        /** After connecting and at membership changes. */
        SYNC,
        /** Also at regular intervals. */
        ON
    }

    static HeuristicsOptions of(OptionReader in, VoteOptions votes, boolean hasJavaCheck) {
        List<List<String>> commands = in.options().keySet().stream()
                .filter(key -> key.startsWith(SECTION + "exec_"))
                .map(key -> words(key, in.text(key)))
                .toList();
        if (commands.size() > MAX_COMMANDS)
            throw OptionReader.invalid(
                    "quorum.device.heuristics has " + commands.size() + " commands; use at most " + MAX_COMMANDS);
        Mode mode = in.text(SECTION + "mode").equalsIgnoreCase("sync")
                ? Mode.SYNC
                : in.isOn(SECTION + "mode", hasJavaCheck, "on, off or sync") ? Mode.ON : Mode.OFF;
        return new HeuristicsOptions(
                commands.isEmpty() && !hasJavaCheck ? Mode.OFF : mode,
                in.nanos(SECTION + "timeout", votes.deviceTimeoutNanos() / 2),
                in.nanos(SECTION + "sync_timeout", votes.deviceSyncTimeoutNanos() / 2),
                in.nanos(SECTION + "interval", votes.deviceTimeoutNanos() * 3),
                commands);
    }

    /** Splits at blanks, except within double quotes and after a backslash. */
    private static List<String> words(String key, String command) {
        List<String> words = new ArrayList<>();
        Matcher word = Pattern.compile("\\G((?:[^\\s\"\\\\]|\\\\.|\"(?:[^\"\\\\]|\\\\.)*+\")++)\\s*")
                .matcher(command);
        int end = 0;
        while (word.find()) {
            words.add(word.group(1).replaceAll("\\\\([\\s\"\\\\])|\"", "$1"));
            end = word.end();
        }
        if (words.isEmpty() || end < command.length())
            throw OptionReader.invalid(
                    "quorum." + key + " is \"" + command + "\"; name a program, and close all quotes");
        return List.copyOf(words);
    }
}
