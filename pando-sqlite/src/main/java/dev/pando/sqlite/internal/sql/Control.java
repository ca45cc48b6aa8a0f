package dev.pando.sqlite.internal.sql;

import java.util.List;
import java.util.Set;

/** What a statement or a JDBC call does to the transaction. */
public enum Control {
    NONE,
    BEGIN,
    COMMIT,
    ROLLBACK,

    /** Sets or releases a savepoint. */
    SAVEPOINT,

    ROLLBACK_TO_SAVEPOINT;

    private static final Set<String> OPTIONS = Set.of("DEFERRED", "IMMEDIATE", "EXCLUSIVE", "TRANSACTION");

    /** Returns whether only options follow the verb. Other words may be a statement after a missing semicolon. */
    public static boolean isPlain(List<String> tokens) {
        return OPTIONS.containsAll(tokens.subList(1, tokens.size()));
    }

    public static Control of(List<String> tokens) {
        return switch (tokens.get(0)) {
            case "BEGIN" -> BEGIN;
            case "COMMIT", "END" -> COMMIT;
            case "ROLLBACK" -> tokens.contains("TO") ? ROLLBACK_TO_SAVEPOINT : ROLLBACK;
            case "SAVEPOINT", "RELEASE" -> SAVEPOINT;
            default -> NONE;
        };
    }

    public boolean beginsOrEnds() {
        return this == BEGIN || this == COMMIT || this == ROLLBACK;
    }
}
