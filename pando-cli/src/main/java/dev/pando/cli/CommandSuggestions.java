package dev.pando.cli;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests what a mistyped argument may have meant. */
final class CommandSuggestions {
    private CommandSuggestions() {}

    /**
     * Returns picocli's suggestions, preceded by any command that has the same letters. picocli compares pairs of
     * letters, so among many commands it misses one with two letters swapped.
     */
    static List<String> of(UnmatchedArgumentException error) {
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
