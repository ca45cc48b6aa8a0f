package dev.pando.cli;

import dev.pando.cli.recipes.CounterCommand;
import dev.pando.cli.recipes.QueueCommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests what a mistyped argument may have meant. */
final class CommandSuggestions {
    private CommandSuggestions() {}

    /**
     * Returns picocli's suggestions, preceded by any command that has the same letters. picocli compares pairs of
     * letters, so among many commands it misses one with two letters swapped. An extra parameter of a queue or counter
     * command is probably the recipe's name.
     */
    static List<String> of(UnmatchedArgumentException error) {
        Object command = error.getCommandLine().getCommand();
        if (!error.isUnknownOption() && (command instanceof QueueCommand || command instanceof CounterCommand)) {
            return List.of(command instanceof QueueCommand ? "--queue NAME" : "--counter NAME");
        }
        Stream<String> reordered = error.getCommandLine().getSubcommands().keySet().stream()
                .filter(name -> error.getUnmatched().stream().limit(1).anyMatch(typed -> isReordering(typed, name)));
        return Stream.concat(reordered, error.getSuggestions().stream())
                .distinct()
                .limit(Math.max(1, error.getSuggestions().size()))
                .toList();
    }

    private static boolean isReordering(String typed, String name) {
        return typed.chars()
                .sorted()
                .boxed()
                .toList()
                .equals(name.chars().sorted().boxed().toList());
    }
}
