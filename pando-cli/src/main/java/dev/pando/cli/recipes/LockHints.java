package dev.pando.cli.recipes;

import java.util.Optional;

/**
 * Hints for users who expect the lock commands to have subcommands, as {@code pando queue} has. Any word is a valid
 * name, so a hint never changes what the command does.
 */
final class LockHints {
    private LockHints() {}

    /** Returns a hint if the name of a lock or election looks like a subcommand. */
    static Optional<String> forName(String name) {
        return remedy(name).map(remedy -> "'" + name + "' is read as a name, not as a subcommand; " + remedy);
    }

    /** Returns an error message, followed by the hint for the name if there is one. */
    static String appendTo(String message, String name) {
        return forName(name).map(hint -> message + ". " + hint).orElse(message);
    }

    private static Optional<String> remedy(String name) {
        return switch (name) {
            case "status", "list", "ls", "show", "info", "get", "holder", "holders", "watch", "observe" ->
                Optional.of("`pando locks` lists the held locks and elections");
            case "release", "unlock", "resign", "delete", "remove", "rm" ->
                Optional.of("`pando unlock NAME TOKEN` releases a lock");
            case "acquire", "take", "try", "hold", "run", "exec", "renew" ->
                Optional.of("`pando lock NAME -- COMMAND` holds a lock while a command runs");
            case "help" -> Optional.of("--help shows the usage");
            default -> Optional.empty();
        };
    }
}
