package dev.pando.compatibility.programs;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Prints picocli's model of the CLI and of its shell. Arguments: the CLI's main class and a member's address.
 *
 * <p>Runs {@code pando shell} with a copy of picocli whose {@code execute} first calls {@link #print}. That yields both
 * command trees without naming a class of the CLI. Each printed line has a tag and its values, separated by tabs.
 */
public final class CliModel {
    /** Tags an item that the CLI offers; the value is its name. */
    public static final String OFFERS = "offers";

    /** Tags a mandatory argument; the values are the command and the argument. */
    public static final String REQUIRES = "requires";

    /** The name under which the next command tree is printed. */
    private static String rootName = "pando";

    private CliModel() {}

    public static void main(String[] args) throws ReflectiveOperationException {
        System.setIn(new ByteArrayInputStream("exit\n".getBytes(StandardCharsets.UTF_8)));
        // The CLI models only the named command, unless it does not recognize a word before that name.
        String[] arguments = {"--verbose=true", "shell", "--via", args[1]};
        Class.forName(args[0]).getMethod("main", String[].class).invoke(null, (Object) arguments);
    }

    /** Called by the patched picocli: first for the CLI, then for the line that the shell reads. */
    public static void print(CommandLine commands) {
        printCommand(rootName, commands.getCommandSpec());
        rootName = "pando>";
    }

    private static void printCommand(String name, CommandSpec command) {
        printLine(OFFERS, name);
        for (OptionSpec option : command.options()) {
            for (String optionName : option.names()) {
                printArgument(name, optionName, option);
            }
            if (option.required() && option.group() == null) {
                printLine(REQUIRES, name, option.longestName());
            }
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String position = "argument " + (parameter.index().min() + 1);
            printArgument(name, position, parameter);
            if (parameter.required()) {
                printLine(REQUIRES, name, position);
            }
        }
        command.usageMessage()
                .exitCodeList()
                .keySet()
                .forEach(code -> printLine(OFFERS, name + " exit code " + code.strip(), ""));
        // The map has an entry for each alias, too.
        command.subcommands()
                .forEach((word, subcommand) -> printCommand(name + " " + word, subcommand.getCommandSpec()));
    }

    /** Prints each way to use the argument as an item of its own, so that allowing another way is an addition. */
    private static void printArgument(String command, String name, ArgSpec argument) {
        String item = command + " " + name;
        if (argument.arity().min() == 0) {
            printLine(OFFERS, item + " (without a value)");
        }
        if (argument.arity().max() > 0) {
            printLine(OFFERS, item + " (with a value)");
        }
        if (argument.isMultiValue()) {
            printLine(OFFERS, item + " (with several values)");
        }
    }

    private static void printLine(String... fields) {
        System.out.println(String.join("\t", fields));
    }
}
