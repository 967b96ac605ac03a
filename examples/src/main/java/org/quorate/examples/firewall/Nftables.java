package org.quorate.examples.firewall;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.regex.Pattern;

/** The table {@code inet quorate}. Packets take the chain {@code candidate} while the set {@code trial} has elements. */
final class Nftables {
    static final int TRIAL_SECONDS = 60; // as in TABLE
    /** What could end or hide a part of a command, read a file, or reach another chain or the set with the timeout. */
    private static final Pattern FORBIDDEN =
            Pattern.compile("[^\\t -~]|[;#\\\\$]|\\b(include|(re|un)?define|trial|candidate|confirmed|meter|flow)\\b");

    private static final String TABLE = """
            table inet quorate {
              set trial { type nf_proto; flags timeout; timeout 60s; }
              chain candidate {}
              chain confirmed {}
              chain input { type filter hook input priority filter; policy accept; }
            }
            flush chain inet quorate input
            add rule inet quorate input meta nfproto @trial goto candidate
            add rule inet quorate input goto confirmed
            flush set inet quorate trial
            """;

    private Nftables() {}

    /** Lets packets take these rules, until the kernel ends the trial. Invalid rules change nothing. */
    static void beginTrial(String rules) throws IOException {
        String script = TABLE + chain("candidate", rules) + "add element inet quorate trial { ipv4, ipv6 }\n";
        nft("-cf", script);
        nft("-f", script);
    }

    static void endTrial() throws IOException {
        nft("-f", TABLE);
    }

    static void confirm(String rules) throws IOException {
        nft("-f", TABLE + chain("confirmed", rules));
    }

    static boolean exists() {
        try {
            nft("-f", "list set inet quorate trial\n");
            return true;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Returns the commands that replace the rules of a chain. No line can do anything else. */
    static String chain(String name, String rules) throws IOException {
        StringBuilder script = new StringBuilder("flush chain inet quorate " + name + "\n");
        for (String line : rules.lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) continue;
            int depth = 0;
            for (char c : line.replaceAll("\"[^\"]*\"", "").toCharArray())
                if (depth >= 0) depth = c == '"' ? -1 : c == '{' ? depth + 1 : c == '}' ? depth - 1 : depth;
            if (depth != 0) throw new IOException("unbalanced braces or quotes in: " + line);
            var found = FORBIDDEN.matcher(line);
            if (found.find()) throw new IOException("'" + found.group() + "' is not allowed in: " + line);
            script.append("add rule inet quorate " + name + " " + line + "\n");
        }
        return script.toString();
    }

    /** Runs a script as one transaction. The timeout is for host names in rules. */
    private static void nft(String options, String script) throws IOException {
        var command = new ProcessBuilder("timeout", "-v", "10", "nft", options, "-");
        Process nft = command.redirectErrorStream(true).start();
        try (var in = nft.getOutputStream()) {
            in.write(script.getBytes(UTF_8));
        }
        String output = new String(nft.getInputStream().readAllBytes(), UTF_8).strip();
        if (nft.onExit().join().exitValue() != 0) throw new IOException("nft failed: " + output.split("\n")[0]);
    }
}
