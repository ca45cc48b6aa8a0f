package dev.pando.cli;

import dev.pando.cli.recipes.CounterCommand;
import dev.pando.cli.recipes.QueueCommand;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jline.utils.Levenshtein;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests what a mistyped argument may have meant. */
final class CommandSuggestions {
    /** Words that different tools use for the same command or option. */
    private static final List<Set<String>> SYNONYMS = List.of(
            Set.of("offer", "put", "push", "enqueue", "send", "add", "set"),
            Set.of("take", "get", "pop", "poll", "dequeue", "receive"),
            Set.of("done", "ack", "complete"),
            Set.of("give-back", "nack", "release", "unlock"),
            Set.of("add", "inc", "incr", "increment", "decr", "decrement"),
            Set.of("status", "size", "length", "stats", "info", "health"),
            Set.of("list", "ls", "keys", "status"),
            Set.of("delete", "del", "rm"),
            Set.of("--ttl", "--lease", "--expire"),
            Set.of("--wait", "--nonblock", "--no-wait"),
            Set.of("--via", "--endpoints", "--server"));

    private CommandSuggestions() {}

    /**
     * Returns the synonyms of the unknown word, or else the names with the fewest typos, or else picocli's suggestions.
     * picocli alone finds neither {@code start} for {@code strat} nor {@code take} for {@code tkae}. An extra parameter
     * of a queue or counter command is probably the recipe's name.
     */
    static List<String> of(UnmatchedArgumentException error) {
        Object command = error.getCommandLine().getCommand();
        if (!error.isUnknownOption() && (command instanceof QueueCommand || command instanceof CounterCommand)) {
            return List.of(command instanceof QueueCommand ? "--queue NAME" : "--counter NAME");
        }
        if (error.getUnmatched().isEmpty()) {
            return List.of();
        }
        String typed = error.getUnmatched().get(0).split("=", 2)[0];
        List<String> names = names(error.getCommandLine(), error.isUnknownOption());
        return Stream.of(synonyms(typed, names), nearest(typed, names), error.getSuggestions())
                .filter(suggestions -> !suggestions.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static List<String> names(CommandLine command, boolean ofOptions) {
        if (!ofOptions) {
            return List.copyOf(command.getSubcommands().keySet());
        }
        return command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .map(option -> option.longestName())
                .toList();
    }

    private static List<String> synonyms(String typed, List<String> names) {
        return names.stream()
                .filter(name -> SYNONYMS.stream().anyMatch(words -> words.contains(typed) && words.contains(name)))
                .toList();
    }

    private static List<String> nearest(String typed, List<String> names) {
        int allowedTypos = typed.replace("-", "").length() > 4 ? 2 : 1;
        int fewestTypos = names.stream()
                .mapToInt(name -> Levenshtein.distance(typed, name))
                .reduce(allowedTypos, Math::min);
        return names.stream()
                .filter(name -> Levenshtein.distance(typed, name) == fewestTypos)
                .toList();
    }
}
