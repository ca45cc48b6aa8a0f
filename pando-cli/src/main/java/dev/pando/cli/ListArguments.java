package dev.pando.cli;

import dev.pando.cli.options.DataCommand;
import dev.pando.cli.recipes.HoldCommand;
import dev.pando.cli.recipes.QueueCommand;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ProcessArguments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Removes the spaces that people type in the values of comma-separated options, before picocli parses them. */
final class ListArguments {
    private static final Pattern OUTER_SPACES = Pattern.compile("^[\\h\\v]+|[\\h\\v]+$");
    private static final String END_OF_OPTIONS = "--";

    private ListArguments() {}

    /**
     * Expands the {@linkplain ArgumentFiles argument files} of a command line, runs it and returns its exit code.
     *
     * <p>Without quotes, {@code --via a:1, b:2} arrives as separate words. They are joined only if the command line is
     * invalid otherwise, because in {@code append --via a:1, FILE} the next word is a parameter.
     *
     * @param commands builds a new command tree
     */
    static int execute(Supplier<CommandLine> commands, String... typed) {
        CommandLine tree = commands.get();
        String[] arguments;
        try {
            Object command = commandOf(tree, typed);
            arguments = command instanceof DataCommand ? expandBeforeData(typed, command) : ArgumentFiles.expand(typed);
        } catch (IOException e) {
            tree.getErr().println("pando: " + e.getMessage());
            return ExitCode.USAGE.code();
        }
        Set<String> listOptions = listOptions(tree).collect(Collectors.toSet());
        String[] separate = tidied(arguments, listOptions, false);
        String[] joined = tidied(arguments, listOptions, true);
        return tree.execute(Arrays.equals(separate, joined) || parses(commands.get(), separate) ? separate : joined);
    }

    /** Returns the innermost command that the words name. */
    private static Object commandOf(CommandLine tree, String[] typed) {
        CommandLine command = tree;
        for (String word : typed) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        return command.getCommand();
    }

    /** Keeps the words after {@code --} as they were typed, whichever files exist. */
    private static String[] expandBeforeData(String[] typed, Object command) throws IOException {
        boolean isForChild = command instanceof HoldCommand; // a child's arguments need not be text
        String store = command instanceof QueueCommand ? "queue offer" : "put KEY";
        int end = (int)
                Stream.of(typed).takeWhile(word -> !word.equals(END_OF_OPTIONS)).count();
        List<String> words = List.of(ProcessArguments.restore(isForChild ? end : typed.length, typed));
        String[] options = words.subList(0, end).toArray(String[]::new);
        String[] expanded = ArgumentFiles.expandOptions(store, options);
        return Stream.concat(Stream.of(expanded), words.stream().skip(end)).toArray(String[]::new);
    }

    private static Stream<String> listOptions(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().options().stream()
                        .filter(option -> !option.splitRegex().isEmpty())
                        .flatMap(option -> Stream.of(option.names())),
                command.getSubcommands().values().stream().flatMap(ListArguments::listOptions));
    }

    private static String[] tidied(String[] arguments, Set<String> listOptions, boolean joinsWords) {
        List<String> tidied = new ArrayList<>();
        int next = 0;
        while (next < arguments.length && !arguments[next].equals(END_OF_OPTIONS)) {
            String word = arguments[next++];
            String name = word.split("=", 2)[0];
            boolean isAttached = name.length() < word.length();
            if (!listOptions.contains(name) || (!isAttached && !isValue(arguments, next))) {
                tidied.add(word);
                continue;
            }
            String list = isAttached ? word.substring(name.length() + 1) : arguments[next++];
            while (joinsWords && isValue(arguments, next) && (list.endsWith(",") || arguments[next].startsWith(","))) {
                list += arguments[next++];
            }
            tidied.addAll(isAttached ? List.of(name + "=" + withoutSpaces(list)) : List.of(name, withoutSpaces(list)));
        }
        tidied.addAll(Arrays.asList(arguments).subList(next, arguments.length));
        return tidied.toArray(String[]::new);
    }

    private static boolean isValue(String[] arguments, int index) {
        return index < arguments.length && !arguments[index].startsWith("-");
    }

    private static String withoutSpaces(String list) {
        return Stream.of(list.split(",", -1))
                .map(item -> OUTER_SPACES.matcher(item).replaceAll(""))
                .collect(Collectors.joining(","));
    }

    private static boolean parses(CommandLine commands, String[] arguments) {
        try {
            commands.parseArgs(arguments);
            return true;
        } catch (ParameterException e) {
            return false;
        }
    }
}
