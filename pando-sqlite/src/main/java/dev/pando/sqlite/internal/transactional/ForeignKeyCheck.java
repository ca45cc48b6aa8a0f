package dev.pando.sqlite.internal.transactional;

import static org.sqlite.SQLiteUpdateListener.Type.DELETE;
import static org.sqlite.SQLiteUpdateListener.Type.INSERT;
import static org.sqlite.SQLiteUpdateListener.Type.UPDATE;

import dev.pando.CommandRejectedException;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.sql.SqlText;
import dev.pando.sqlite.internal.transactional.engine.SchemaFacts;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteUpdateListener;
import org.sqlite.core.Codes;

/**
 * Fails a <i>run</i> of a handler, migration or JDBC transaction if a statement had the wrong {@code foreign_keys}
 * setting, and that made a difference. SQLite cannot switch the setting within a transaction, so a pragma in a run only
 * states what is <i>wanted</i>. An instance serves one run, on the state machine thread.
 */
final class ForeignKeyCheck {
    private final WriteEngine engine;
    private final boolean isMigration;

    /** Whether the caller counts the rows without a parent at the end, so that a child may precede its parent. */
    private final boolean isCountedLater;

    /** The setting that the application has declared, or has set with its last pragma. */
    private boolean isWanted;

    private List<ForeignKey> keys = List.of();

    /** The schema that has the {@link #keys}. */
    private @Nullable SchemaFacts schema;

    /** What a statement may have done to the parent table of one key. */
    private record ParentChange(boolean removesRows, boolean reassignsKeys) {
        /** Returns whether SQLite would run the key's {@code ON DELETE} or {@code ON UPDATE} action. */
        boolean triggersActionOf(ForeignKey key) {
            return (removesRows && key.actsOnDelete()) || (reassignsKeys && key.actsOnUpdate());
        }
    }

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
            keys = ForeignKey.allIn(engine.link);
            schema = current;
        }
        return !keys.isEmpty();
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
        List<String> tokens = ForeignKey.tokensOf(sql.text());
        Set<String> suspects = new TreeSet<>();
        for (ForeignKey key : keys) {
            if (namesParent(sql, key) && isLegacyRename(sql)) {
                throw difference(sql, "renames the parent of " + key.child() + " with legacy_alter_table");
            }
            ParentChange change = new ParentChange(removesParents(sql, tokens, key), reassignsParents(tokens, key));
            if (engine.hasForeignKeys()) {
                requireNoCascade(sql, key, change, totalRows - directRows);
                continue;
            }
            requireNoMissedCascade(sql, key, change);
            if (mayLeaveOrphans(key, change, totalRows)) {
                suspects.add(key.child());
            }
        }
        return suspects;
    }

    private static boolean namesParent(ParsedSql sql, ForeignKey key) {
        return sql.names().contains(key.parent().toUpperCase(Locale.ROOT));
    }

    /** A parent row disappears if its table is dropped, or if the row is deleted or replaced. */
    private boolean removesParents(ParsedSql sql, List<String> tokens, ForeignKey key) {
        boolean isOwnParent = key.child().equalsIgnoreCase(key.parent());
        if (sql.hasVerb("DROP") && namesParent(sql, key) && !isOwnParent) {
            return true;
        }
        Set<SQLiteUpdateListener.Type> changes = changesTo(key.parent());
        if (sql.isDml() && changes.contains(DELETE)) {
            return true;
        }
        return !changes.isEmpty() && key.isReplacedBy(tokens);
    }

    private boolean reassignsParents(List<String> tokens, ForeignKey key) {
        return changesTo(key.parent()).contains(UPDATE) && key.isReassignedBy(tokens);
    }

    /** Checks a statement that has run with foreign keys on, but should have had them off. */
    private void requireNoCascade(ParsedSql sql, ForeignKey key, ParentChange change, long indirectRows) {
        if (!change.triggersActionOf(key) || indirectRows <= 0) {
            return;
        }
        Set<SQLiteUpdateListener.Type> ofChild = changesTo(key.child());
        if (ofChild.contains(DELETE) || ofChild.contains(UPDATE)) {
            throw difference(sql, "cascades to " + key.child());
        }
    }

    /** Checks a statement that has run with foreign keys off, but should have had them on. */
    private void requireNoMissedCascade(ParsedSql sql, ForeignKey key, ParentChange change) {
        if (change.triggersActionOf(key) && hidesAction(key)) {
            throw difference(sql, "gives rows of " + key.child() + " another parent");
        }
    }

    /** A row becomes an orphan if its parent goes away, or if the row itself is written. */
    private boolean mayLeaveOrphans(ForeignKey key, ParentChange change, long totalRows) {
        if (change.removesRows() || change.reassignsKeys()) {
            return true;
        }
        boolean hasUnreportedRows = totalRows > engine.changed.count(); // they may have been parents
        if (hasUnreportedRows) {
            return true;
        }
        return !isCountedLater && !changesTo(key.child()).isEmpty();
    }

    /** Returns whether a child refers to a written parent, which may have taken the key of another. */
    private boolean hidesAction(ForeignKey key) {
        return engine.changed.tables().stream()
                .filter(table -> table.name.equalsIgnoreCase(key.parent()))
                .filter(table -> table.changes.contains(INSERT) || table.changes.contains(UPDATE))
                .anyMatch(table -> key.hasChildOf(table.rowIds, engine.link));
    }

    /** Only with foreign keys on does such a rename also change the keys that refer to the table. */
    private boolean isLegacyRename(ParsedSql sql) {
        return sql.hasVerb("ALTER")
                && sql.names().contains("RENAME")
                && Setting.LEGACY_ALTER_TABLE.isOnIn(engine.settings());
    }

    private Set<SQLiteUpdateListener.Type> changesTo(String name) {
        return engine.changed.tables().stream()
                .filter(table -> table.name.equalsIgnoreCase(name))
                .map(table -> table.changes)
                .findAny()
                .orElse(Set.of());
    }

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
            return new CommandRejectedException(statement + ", so it needs foreign keys on. With them, the migration"
                    + " violates a key, or a dropped table cascades. Correct that statement, or split the migration");
        }
        String remedy = isWanted
                ? "Remove withoutForeignKeys(), or do this in a migration."
                : "Use UPDATE or an upsert, rebuild tables in a migration, or declare withoutForeignKeys().";
        return new CommandRejectedException(statement + ", and a command cannot turn foreign keys "
                + (isWanted ? "on" : "off") + ". Nothing was changed. " + remedy);
    }
}
