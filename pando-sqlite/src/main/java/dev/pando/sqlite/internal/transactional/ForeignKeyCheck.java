package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.sql.SqlText;
import dev.pando.sqlite.internal.transactional.engine.SchemaFacts;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteUpdateListener.Type;
import org.sqlite.core.Codes;

/**
 * SQLite cannot switch foreign keys within a transaction, so all statements of a run have the same setting. If a
 * statement should have had the other one, this class fails the run unless that made no difference. An instance serves
 * one run, on the state machine thread.
 */
final class ForeignKeyCheck {
    private static final String KEYS = "SELECT t.name, k.\"table\", k.on_delete, k.on_update FROM main.sqlite_schema t,"
            + " pragma_foreign_key_list(t.name, 'main') k WHERE t.type = 'table' AND t.rootpage > 0";
    private static final String REPLACING_OBJECTS = "SELECT sql FROM main.sqlite_schema WHERE sql LIKE '%replace%'";
    private static final Set<String> WITHOUT_ACTION = Set.of("NO ACTION", "RESTRICT");

    private final WriteEngine engine;
    private final boolean isMigration;

    /** Whether the caller counts the rows without a parent at the end, so that a child may precede its parent. */
    private final boolean isCountedLater;

    /** The setting that the application has declared, or has set with its last pragma. */
    private boolean isWanted;

    private List<Key> keys = List.of();
    private boolean hasReplacingObjects;

    /** The schema that the last two fields describe. */
    private @Nullable SchemaFacts schema;

    private record Key(String child, String parent, boolean actsOnDelete, boolean actsOnUpdate) {}

    ForeignKeyCheck(WriteEngine engine, boolean isDeclaredOn, boolean isMigration) {
        this.engine = engine;
        this.isWanted = isDeclaredOn;
        this.isMigration = isMigration;
        this.isCountedLater = isMigration && isDeclaredOn;
    }

    void want(boolean isOn) {
        isWanted = isOn;
    }

    /** Returns whether a statement is about to run with the wrong setting, and prepares to check it if so. */
    @SuppressWarnings("ReferenceEquality") // two schemas can have equal facts
    boolean prepare(ParsedSql sql) {
        boolean mayMatter = sql.isDml() || sql.hasVerb("DROP") || sql.hasVerb("ALTER");
        boolean isWantedNow = isWanted && (sql.isDml() || !isMigration); // a migration's rebuild never cascades
        if (!engine.isChecking() || !mayMatter || isWantedNow == engine.hasForeignKeys()) {
            return false;
        }
        SchemaFacts current = engine.schema.facts();
        if (schema != current) {
            keys = engine.link.query(KEYS, ForeignKeyCheck::keyIn);
            hasReplacingObjects = engine.link.query(REPLACING_OBJECTS, row -> row.getString(1)).stream()
                    .anyMatch(ForeignKeyCheck::replaces);
            schema = current;
        }
        return !keys.isEmpty();
    }

    private static Key keyIn(ResultSet row) throws SQLException {
        boolean actsOnDelete = !WITHOUT_ACTION.contains(row.getString(3));
        boolean actsOnUpdate = !WITHOUT_ACTION.contains(row.getString(4));
        return new Key(row.getString(1), row.getString(2), actsOnDelete, actsOnUpdate);
    }

    /** Returns whether SQL resolves conflicts with {@code REPLACE}, as opposed to calling the function of that name. */
    private static boolean replaces(String sql) {
        for (List<String> tokens : SqlText.statements(sql)) {
            for (int i = 0; i < tokens.size(); i++) {
                boolean isCall = i + 1 < tokens.size() && tokens.get(i + 1).equals("(");
                if (tokens.get(i).equals("REPLACE") && !isCall) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Throws if a statement has failed only because foreign keys are on. */
    void verifyFailure(ParsedSql sql, SQLException error) {
        boolean isViolation = error.getErrorCode() == Codes.SQLITE_CONSTRAINT
                && String.valueOf(error.getMessage()).contains("FOREIGN KEY"); // RESTRICT has the code of a trigger
        if (isViolation) {
            throw difference(sql, "violates a foreign key");
        }
    }

    /**
     * Throws if the setting has certainly mattered to the statement that has just run.
     *
     * @return the tables in which the statement must not have increased the number of rows without a parent
     */
    Set<String> verify(ParsedSql sql, long directRows) {
        long totalRows = engine.counters.totalSinceStart();
        boolean mayReplace = hasReplacingObjects || replaces(sql.text());
        Set<String> suspects = new TreeSet<>();
        for (Key key : keys) {
            boolean namesParent = sql.names().contains(key.parent.toUpperCase(Locale.ROOT));
            if (namesParent && isLegacyRename(sql)) {
                throw difference(sql, "renames the parent of " + key.child + " with legacy_alter_table");
            }
            Set<Type> ofParent = changesTo(key.parent);
            boolean isDropped = namesParent && sql.hasVerb("DROP") && !key.child.equalsIgnoreCase(key.parent);
            boolean isReplaced = mayReplace && !ofParent.isEmpty();
            boolean losesRows = isDropped || isReplaced || (sql.isDml() && ofParent.contains(Type.DELETE));
            boolean isUpdated = ofParent.contains(Type.UPDATE);
            if (engine.hasForeignKeys()) {
                boolean mayAct = (key.actsOnDelete && losesRows) || (key.actsOnUpdate && isUpdated);
                requireNoAction(sql, key, mayAct && totalRows > directRows);
                continue;
            }
            if (isReplaced && key.actsOnDelete && hasRows(key.child)) { // the new row may hide the deletion
                throw difference(sql, "may replace a parent of rows in " + key.child);
            }
            boolean hasUnreportedRows = totalRows > engine.changed.count();
            boolean gainsChildren = !isCountedLater && !changesTo(key.child).isEmpty();
            if (losesRows || isUpdated || hasUnreportedRows || gainsChildren) {
                suspects.add(key.child);
            }
        }
        return suspects;
    }

    /** Only with foreign keys on does such a rename also change the keys that refer to the table. */
    private boolean isLegacyRename(ParsedSql sql) {
        return sql.hasVerb("ALTER")
                && sql.names().contains("RENAME")
                && Setting.LEGACY_ALTER_TABLE.isOnIn(engine.settings());
    }

    private void requireNoAction(ParsedSql sql, Key key, boolean mayHaveActed) {
        Set<Type> ofChild = changesTo(key.child);
        if (mayHaveActed && (ofChild.contains(Type.DELETE) || ofChild.contains(Type.UPDATE))) {
            throw difference(sql, "cascades to " + key.child);
        }
    }

    private Set<Type> changesTo(String name) {
        return engine.changed.tables().stream()
                .filter(table -> table.name.equalsIgnoreCase(name))
                .map(table -> table.changes)
                .findAny()
                .orElse(Set.of());
    }

    private boolean hasRows(String table) {
        try (Statement statement = engine.link.connection.createStatement()) {
            return statement
                    .executeQuery("SELECT 1 FROM main." + SqlText.quote(table) + " LIMIT 1")
                    .next();
        } catch (SQLException e) {
            throw engine.link.links.failure(e);
        }
    }

    /** Returns the number of rows without a parent in some tables. */
    long countOrphans(Set<String> tables) {
        return tables.stream()
                .mapToLong(table -> countOrphans(engine.link, table))
                .sum();
    }

    /** Returns 0 for a key that SQLite cannot check, because its parent columns are not unique. */
    static long countOrphans(Link link, String table) {
        try (PreparedStatement check =
                link.connection.prepareStatement("SELECT count(*) FROM pragma_foreign_key_check(?)")) {
            check.setString(1, table);
            return check.executeQuery().getLong(1);
        } catch (SQLException e) {
            if (Fault.of(e) != Fault.DATA) {
                throw link.links.failure(e);
            }
            return 0;
        }
    }

    /** Returns an error that the handler cannot catch, because plain SQLite would have done something else. */
    CommandRejectedException difference(ParsedSql sql, String finding) {
        String statement = "The statement " + SqlText.excerpt(sql.text()) + " " + finding;
        if (isMigration) {
            return new CommandRejectedException(
                    statement + ", so it needs foreign keys on, but another statement fails or"
                            + " cascades with them. Delete the child rows first, or split the migration");
        }
        String remedy = isWanted
                ? "Remove withoutForeignKeys(), or do this in a migration."
                : "Use UPDATE or an upsert, rebuild tables in a migration, or declare withoutForeignKeys().";
        return new CommandRejectedException(statement + ", and a command cannot turn foreign keys "
                + (isWanted ? "on" : "off") + ". Nothing was changed. " + remedy);
    }
}
