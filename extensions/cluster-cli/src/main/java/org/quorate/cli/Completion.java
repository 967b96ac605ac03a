package org.quorate.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the archive's completion scripts from the parser; the build runs it. picocli writes the one for bash. That
 * one would run in zsh only through its emulation of bash, without descriptions and not from {@code fpath}.
 */
final class Completion {
    private Completion() {}

    /** Writes {@code quorate.bash} and {@code _quorate} to the directory that the argument names. */
    public static void main(String[] args) throws IOException {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandLine line = Main.commandLine(new String[0], nowhere, nowhere);
        Path directory = Files.createDirectories(Path.of(args[0]));
        Files.writeString(directory.resolve("quorate.bash"), AutoComplete.bash("quorate", line));
        Files.writeString(
                directory.resolve("_quorate"),
                "#compdef quorate\n\n" + zsh(line.getCommandSpec()) + "_quorate \"$@\"\n");
    }

    /** Returns the functions that complete a command and its subcommands. */
    private static String zsh(CommandSpec command) {
        List<CommandSpec> below = command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .distinct()
                .toList();
        List<String> arguments = new ArrayList<>();
        for (OptionSpec option : command.options())
            if (!option.hidden()) for (String name : option.names()) arguments.add(option(name, option));
        if (below.isEmpty() && !command.positionalParameters().isEmpty()) arguments.add("*: :_default");
        if (!below.isEmpty()) arguments.addAll(List.of("1: :->command", "*:: :->arguments"));
        String call = arguments.stream()
                .map(Completion::quote)
                .collect(Collectors.joining(" \\\n    ", "_arguments -S -C \\\n    ", ""));
        String function = "_" + command.qualifiedName("_");
        return String.format(
                Locale.ROOT,
                """
                %s() {
                  local curcontext=$curcontext state state_descr line
                  local -A opt_args
                  %s && return
                %s}

                %s""",
                function,
                call,
                below.isEmpty() ? "" : dispatch(function, below),
                below.stream().map(Completion::zsh).collect(Collectors.joining()));
    }

    private static String dispatch(String function, List<CommandSpec> commands) {
        String described = commands.stream()
                .map(each ->
                        quote(each.name() + ":" + summary(each.usageMessage().description())))
                .collect(Collectors.joining("\n    "));
        return String.format(Locale.ROOT, """
                  local -a subcommands=(
                    %s)
                  case $state in
                    command) _describe command subcommands ;;
                    arguments) (( $+functions[%2$s_$words[1]] )) && %2$s_$words[1] ;;
                  esac
                """, described, function);
    }

    private static String option(String name, OptionSpec option) {
        String repeated = option.isMultiValue() ? "*" : "";
        String description = "[" + summary(option.description()).replaceAll("[\\\\\\[\\]]", "\\\\$0") + "]";
        if (option.arity().max() == 0) return repeated + name + description;
        String label = option.paramLabel().replace(":", "\\:");
        return repeated + name + "=" + description + (option.arity().min() == 0 ? "::" : ":") + label + ":"
                + values(option);
    }

    private static String values(ArgSpec argument) {
        Iterable<String> candidates = argument.completionCandidates();
        if (candidates != null) return "(" + String.join(" ", candidates) + ")";
        return List.of(argument.auxiliaryTypes()).contains(Path.class) ? "_files" : " ";
    }

    private static String summary(String[] description) {
        return description.length == 0 ? "" : description[0];
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
