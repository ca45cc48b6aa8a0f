package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteUpdateListener;

/**
 * Reports the changed rows of tables {@code WITHOUT ROWID}, which SQLite's update hook misses. Each such table gets
 * temporary triggers that pass its primary key to Java. They are created before a transaction, or in one that has changed
 * the schema, so no rollback removes them unnoticed. Runs on the state machine thread.
 */
final class KeyTriggers {
    static final String PREFIX = "pando_key_";

    private static final String FUNCTION = PREFIX + "changed";

    /** Only for a table without row ids does {@code index_xinfo} return columns. */
    private static final String KEY_COLUMNS =
            "SELECT name, coll FROM pragma_index_xinfo(?, 'main') WHERE key ORDER BY seqno";

    /** A function has at most 100 arguments in sqlite-jdbc, and two are taken. A longer key gets no triggers. */
    private static final int MAX_KEY_COLUMNS = 98;

    static final String CANDIDATES = "SELECT name FROM main.sqlite_schema WHERE type = 'table' AND rootpage > 0"
            + " AND sql LIKE '%without%rowid%' AND name NOT GLOB 'pando_*'";
    private static final String EXISTING =
            "SELECT name, sql FROM sqlite_temp_schema WHERE type = 'trigger' AND name GLOB '" + PREFIX + "*'";

    private final Link link;

    /** The schema that the triggers are known to match. */
    private @Nullable SchemaFacts matched;

    /** Both names are quoted. */
    record KeyColumn(String name, String collation) {}

    /** @param sql the definition as SQLite stores it, which is without the word {@code TEMP} */
    private record Trigger(String name, String sql) {
        String creation() {
            return "CREATE TEMP" + sql.substring("CREATE".length());
        }
    }

    KeyTriggers(Link link, ChangedRows changed) {
        this.link = link;
        SqlFunction report = new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                if (changed.isTracking()) {
                    List<@Nullable Object> arguments = exactArguments();
                    SQLiteUpdateListener.Type change =
                            SQLiteUpdateListener.Type.valueOf(String.valueOf(arguments.get(0)));
                    changed.onKey(change, String.valueOf(arguments.get(1)), arguments.subList(2, arguments.size()));
                }
            }
        };
        report.defineOn(link, FUNCTION, SqlFunction.ANY_ARGUMENTS, 0);
    }

    /** Returns the columns of a table's primary key; none if the table has row ids. */
    static List<KeyColumn> keyOf(Link link, String table) {
        return link.query(
                KEY_COLUMNS,
                row -> new KeyColumn(SqlText.quote(row.getString(1)), SqlText.quote(row.getString(2))),
                table);
    }

    /**
     * Creates and drops triggers, so that they match the schema.
     *
     * @return false if a trigger is missing, and may not be created now
     */
    @SuppressWarnings("ReferenceEquality") // two schemas can have equal facts
    boolean update(SchemaFacts facts, boolean mayChange) {
        if (matched == facts) {
            return true;
        }
        Set<Trigger> missing = new LinkedHashSet<>();
        for (String table : link.query(CANDIDATES, row -> row.getString(1))) {
            // A trigger on a shadow table of FTS5 crashes SQLite.
            if (facts.shadowSuffixOf(table.toUpperCase(Locale.ROOT)) == null) {
                addTriggers(
                        table, keyOf(link, table).stream().map(KeyColumn::name).toList(), missing);
            }
        }
        List<String> statements = new ArrayList<>();
        for (Trigger existing : link.query(EXISTING, row -> new Trigger(row.getString(1), row.getString(2)))) {
            // A trigger follows its table through a rename, so its name alone does not identify it.
            boolean isWanted = missing.remove(existing);
            if (!isWanted) {
                statements.add(dropOf(existing.name));
            }
        }
        missing.forEach(trigger -> statements.add(trigger.creation()));
        if (!mayChange && !statements.isEmpty()) {
            return false;
        }
        run(statements);
        matched = facts;
        return true;
    }

    void dropAll() {
        matched = null;
        run(link.query(EXISTING, row -> dropOf(row.getString(1))));
    }

    private static String dropOf(String trigger) {
        return "DROP TRIGGER temp." + SqlText.quote(trigger);
    }

    private void run(List<String> statements) {
        try (Statement statement = link.connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    private static void addTriggers(String table, List<String> key, Set<Trigger> triggers) {
        if (key.isEmpty() || key.size() > MAX_KEY_COLUMNS) {
            return;
        }
        for (SQLiteUpdateListener.Type change : SQLiteUpdateListener.Type.values()) {
            String name = PREFIX + change + " " + table;
            String row = change == SQLiteUpdateListener.Type.DELETE ? ", old." : ", new.";
            String arguments = "'" + change + "', '" + table.replace("'", "''") + "'" + row + String.join(row, key);
            String definition = "CREATE TRIGGER %s AFTER %s ON main.%s BEGIN SELECT %s(%s); END";
            String sql = definition.formatted(SqlText.quote(name), change, SqlText.quote(table), FUNCTION, arguments);
            triggers.add(new Trigger(name, sql));
        }
    }
}
