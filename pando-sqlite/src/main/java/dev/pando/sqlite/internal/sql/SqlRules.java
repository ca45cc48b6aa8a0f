package dev.pando.sqlite.internal.sql;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which statements a handler may run with {@code onStore}. The rules catch mistakes, and do not confine hostile
 * SQL. The static members are the rules and messages that also hold for transactional services. Immutable.
 */
public enum SqlRules {
    COMMAND(Set.of(
            "SELECT",
            "VALUES",
            "WITH",
            "INSERT",
            "REPLACE",
            "UPDATE",
            "DELETE",
            "CREATE",
            "ALTER",
            "DROP",
            "ANALYZE",
            "REINDEX",
            "SAVEPOINT",
            "RELEASE")),

    /** Also allows the settings that schema tools change around the rebuild of a table. */
    MIGRATION(COMMAND.verbs),

    /** A query's connection is read-only, which rejects a write after {@code WITH}. */
    QUERY(Set.of("SELECT", "VALUES", "WITH"));

    public static final String OWN_TRANSACTION =
            "A handler cannot begin, commit or roll back a transaction, because Pando runs"
                    + " it in one. To undo a command, throw a declared error. To undo a part, use a savepoint.";

    public static final String TEMPORARY_OBJECT =
            "A temporary table, view or trigger would not survive a restart. Drop it"
                    + " in the same transaction, or create an ordinary one.";

    private static final Set<String> SCHEMA_VERBS = Set.of("CREATE", "ALTER", "DROP", "ANALYZE");

    /**
     * The pragmas that describe the schema, and the one setting that ends with its transaction. {@link Pragmas} allows
     * more, but a longer list here would change the outcomes of commands that are already in a log.
     */
    private static final Set<String> PRAGMAS = Set.of(
            "TABLE_INFO",
            "TABLE_XINFO",
            "INDEX_INFO",
            "INDEX_XINFO",
            "INDEX_LIST",
            "FOREIGN_KEY_LIST",
            "FOREIGN_KEY_CHECK",
            "DEFER_FOREIGN_KEYS");

    /** SQLite ignores the first in a transaction, and {@link Migrations} resets the second. */
    private static final Set<String> MIGRATION_PRAGMAS = Set.of("FOREIGN_KEYS", "LEGACY_ALTER_TABLE");

    private static final Set<String> ROW_VERBS = Set.of("INSERT", "REPLACE", "UPDATE", "DELETE");

    /** The tables whose rows differ between members, and those of the store itself. */
    public static final Set<String> LOCAL_TABLES = Set.of(
            "DBSTAT",
            "FTS5_SOURCE_ID", // a function that the driver cannot replace
            "PRAGMA_COMPILE_OPTIONS",
            "PRAGMA_DATA_VERSION",
            "PRAGMA_DATABASE_LIST",
            "PRAGMA_FREELIST_COUNT",
            "PRAGMA_FUNCTION_LIST",
            "PRAGMA_MODULE_LIST",
            "PRAGMA_OPTIMIZE",
            "PRAGMA_PAGE_COUNT",
            "PRAGMA_SCHEMA_VERSION",
            "PRAGMA_TABLE_LIST",
            "PANDO_LOCAL",
            "PANDO_MIGRATIONS",
            "PANDO_RECORDS",
            "PANDO_RESET");

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<String> verbs;

    SqlRules(Set<String> verbs) {
        this.verbs = verbs;
    }

    /** Returns why a statement is not allowed, or null if it is. */
    public @Nullable String objectionTo(List<String> tokens) {
        String verb = tokens.get(0);
        if (verbs.contains(verb)) {
            return this == QUERY ? null : objectionToTables(tokens);
        }
        if (this == QUERY && List.of("EXPLAIN", "QUERY", "PLAN").contains(verb) && tokens.size() > 1) {
            return objectionTo(tokens.subList(1, tokens.size()));
        }
        if (Control.of(tokens).beginsOrEnds()) {
            return OWN_TRANSACTION;
        }
        return switch (verb) {
            case "PRAGMA" -> objectionToPragma(tokens);
            case "ATTACH", "DETACH", "VACUUM", "BACKUP", "RESTORE", "EXPLAIN" -> usesFiles(verb);
            default ->
                COMMAND.verbs.contains(verb)
                        ? "A query cannot run " + verb + ". Change the database only in commands."
                        : null; // SQLite reports the syntax error
        };
    }

    public static String usesFiles(String verb) {
        return "Pando does not allow " + verb + ", because its effect would depend on the member's files. Keep all data"
                + " in one database.";
    }

    public static String highestRowId(String table) {
        return "Table " + table + " cannot have the row id " + Long.MAX_VALUE + ", because SQLite would then choose"
                + " row ids at random. Use a lower id, or a table WITHOUT ROWID.";
    }

    /** Returns whether a statement may change the schema, or the statistics from which SQLite plans queries. */
    public static boolean mayChangeSchema(List<String> tokens) {
        return SCHEMA_VERBS.contains(tokens.get(0))
                || tokens.stream().anyMatch(token -> SqlText.nameOf(token).startsWith("SQLITE_STAT"));
    }

    public static boolean mayWrite(List<String> tokens) {
        String verb = tokens.get(0);
        if (verb.equals("WITH")) {
            return tokens.contains("INTO") || tokens.contains("UPDATE") || tokens.contains("DELETE");
        }
        return ROW_VERBS.contains(verb) || SCHEMA_VERBS.contains(verb);
    }

    private static @Nullable String objectionToTables(List<String> tokens) {
        for (String token : tokens) {
            String name = SqlText.nameOf(token);
            boolean readsVersion =
                    name.equals("PANDO_MIGRATIONS") && tokens.get(0).equals("SELECT");
            if (LOCAL_TABLES.contains(name) && !readsVersion) {
                return "A command cannot use " + token
                        + ", which belongs to Pando or differs between members. Read it in a query.";
            }
        }
        return null;
    }

    private @Nullable String objectionToPragma(List<String> tokens) {
        int position = SqlText.pragmaNamePosition(tokens);
        String name = position < tokens.size() ? SqlText.nameOf(tokens.get(position)) : "";
        if (PRAGMAS.contains(name) || (this == MIGRATION && MIGRATION_PRAGMAS.contains(name))) {
            return null;
        }
        return "A handler cannot run PRAGMA " + name + ", because Pando manages the settings. Foreign keys are on in"
                + " commands, and off in migrations. A query can read a value with SELECT * FROM pragma_NAME.";
    }
}
