package dev.pando.docs;

import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code docs/cli.md}: each command of the program with its options, as {@code --help} has them. */
final class CommandsReference {
    static final String PAGE = "docs/cli.md";

    private static final String HEAD = """
        # The program

        <!-- Written from the code by `dev/doc-tests/site --references`: change the descriptions of the commands instead. -->

        `./pando` builds the program when its sources have changed, and runs it. `PANDO_JVM` has flags for the Java that runs it.

        Sizes are `512`, `64KiB`, `1MiB`; times `100ms`, `30s`, `5m`. Results go to standard output, everything else to standard error.
        Colours and progress bars are for terminals only; `NO_COLOR` switches colours off there too.

        ## Exit codes

        | | |
        | --- | --- |
        """;

    private static final List<String> EVERYWHERE = List.of("--help", "--verbose");

    private CommandsReference() {}

    static String write() {
        StringBuilder page = new StringBuilder(HEAD);
        for (ExitCode code : ExitCode.values()) {
            page.append("| %d | %s |\n".formatted(code.code(), cell(code.meaning())));
        }
        page.append("\n## Commands\n\n| | |\n| --- | --- |\n");
        List<CommandSpec> commands = commands(Main.commandLine(CliContext.ofThisProcess()));
        for (CommandSpec command : commands) {
            String name = command.qualifiedName();
            page.append("| [`%s`](#%s) | %s |\n".formatted(name, name.replace(' ', '-'), cell(summary(command))));
        }
        commands.forEach(command -> page.append(section(command)));
        return page.toString();
    }

    /** In the order in which {@code --help} lists them, without those that are hidden. */
    private static List<CommandSpec> commands(CommandLine parent) {
        List<CommandSpec> all = new ArrayList<>();
        for (CommandLine each : parent.getSubcommands().values()) {
            if (!each.getCommandSpec().usageMessage().hidden()) {
                all.add(each.getCommandSpec());
                all.addAll(commands(each));
            }
        }
        return all;
    }

    private static String summary(CommandSpec command) {
        String[] description = command.usageMessage().description();
        return description.length == 0 ? "" : JavadocText.firstSentence(description[0]);
    }

    private static String section(CommandSpec command) {
        StringBuilder text = new StringBuilder("\n## " + command.qualifiedName() + "\n");
        for (String paragraph : command.usageMessage().description()) {
            text.append("\n").append(escaped(paragraph)).append("\n");
        }
        List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
        command.options().stream()
                .filter(option -> !EVERYWHERE.contains(option.longestName()))
                .forEach(arguments::add);
        arguments.removeIf(ArgSpec::hidden);
        if (!arguments.isEmpty()) {
            text.append("\n| | |\n| --- | --- |\n");
            arguments.forEach(
                    each -> text.append("| `%s` | %s |\n".formatted(cell(name(each)), cell(escaped(described(each))))));
        }
        return text.toString();
    }

    private static String name(ArgSpec argument) {
        if (argument instanceof PositionalParamSpec positional) {
            return positional.paramLabel();
        }
        OptionSpec option = (OptionSpec) argument;
        String names = Arrays.stream(option.names()).collect(Collectors.joining("`, `"));
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private static String described(ArgSpec argument) {
        String text = String.join(" ", argument.description());
        return argument.required() && argument instanceof OptionSpec ? "Required. " + text : text;
    }

    private static String cell(String text) {
        return text.replace("|", "\\|");
    }

    /** Descriptions are plain text but for code in backquotes, which stays as it is. */
    private static String escaped(String text) {
        String[] parts = text.replace("%n", " ").replace("%%", "%").split("`", -1);
        for (int i = 0; i < parts.length; i += 2) {
            parts[i] = parts[i].replace("<", "&lt;").replace("*", "\\*");
        }
        return String.join("`", parts);
    }
}
