package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.changes.Write;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * The writing connection of a transactional store. The leader's evaluation and every member's replay run a write
 * through the same steps here. Runs on the state machine thread.
 */
public final class WriteEngine {
    private static final int MAX_IDLE_SQL_CHARS = 256 << 10;

    public final Link link;
    public final StatementPool pool;
    public final SchemaCache schema;
    public final ChangeCounters counters;
    public final RecordedFunctions functions;
    public final Scratch scratch;

    /** The bits of each {@link Setting} that is on. */
    private int settings;

    private boolean isInTransaction;
    private boolean hasForeignKeys = true;

    /** @param changedRows see {@link Write#changedRows} */
    public record Outcome(@Nullable Rows rows, long changedRows) {}

    public WriteEngine(Links links, Path file) {
        link = links.openWithoutGeneratedKeys(file);
        link.set("synchronous = OFF");
        link.set("auto_vacuum = FULL"); // must precede the switch to WAL, which creates the file's first page
        link.configureAsWriter();

        pool = new StatementPool(link.connection, SqlClassifier::classify, MAX_IDLE_SQL_CHARS);
        schema = new SchemaCache(link, pool);
        counters = new ChangeCounters(link);
        functions = new RecordedFunctions(link, links.openInMemory(), counters);
        scratch = new Scratch(link);
        link.onRollback(() -> isInTransaction = false);
    }

    /** Returns false also after SQLite has rolled back by itself. */
    public boolean isInTransaction() {
        return isInTransaction;
    }

    public void begin() {
        link.run("BEGIN");
        isInTransaction = true;
    }

    public void commit() {
        link.run("COMMIT");
        isInTransaction = false;
        schema.transactionEnded();
    }

    /** Ends any transaction, in whatever state a failure has left it. */
    public void rollBack() {
        try {
            link.execute("ROLLBACK");
        } catch (SQLException e) {
            if (e.getErrorCode() != Codes.SQLITE_ERROR) { // that code means that no transaction is active
                throw link.links.failure(e);
            }
        }
        isInTransaction = false;
        schema.undone();
        schema.transactionEnded();
        useSettings(0);
    }

    /** Sets, releases or rolls back to a savepoint. Without a transaction, a release would commit. */
    public void control(String sql) {
        if (!isInTransaction) {
            throw new IllegalStateException("SQLite has rolled back the handler's transaction.");
        }
        try {
            Compiled statement = pool.take(sql);
            try {
                statement.runToEnd(List.of());
            } finally {
                pool.release(statement);
            }
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    public boolean hasForeignKeys() {
        return hasForeignKeys;
    }

    /** Call this only between transactions, because SQLite ignores the setting inside one. */
    public void useForeignKeys(boolean isOn) {
        link.set("foreign_keys = " + isOn);
        hasForeignKeys = isOn;
    }

    public int settings() {
        return settings;
    }

    public void useSettings(int wanted) {
        int changed = settings ^ wanted;
        if (changed == 0) {
            return;
        }
        settings |= wanted; // after a failure halfway, the next reset covers all that may be on
        for (Setting setting : Setting.values()) {
            if (setting.isOnIn(changed)) {
                link.set(setting + " = " + setting.isOnIn(wanted));
            }
        }
        settings = wanted;
    }

    public long lastRowId() {
        return link.count("SELECT last_insert_rowid()");
    }

    /** Runs a write to its end. The caller has prepared the {@link #functions}. */
    public Outcome run(Compiled statement, List<@Nullable Object> values, boolean keepsRows) throws SQLException {
        ParsedSql sql = statement.parsed;
        SchemaFacts facts = schema.facts();
        // With statistics, a plan depends on what date('now') was when the statement was compiled.
        try (Compiled fresh = facts.hasStatistics() ? new Compiled(link.connection, sql.text(), sql) : null) {
            Compiled running = Objects.requireNonNullElse(fresh, statement);
            Rows rows = null;
            if (keepsRows) {
                rows = running.readAll(values);
            } else {
                running.runToEnd(values);
            }
            Outcome outcome = new Outcome(rows, sql.isDml() ? counters.changes() : 0);
            removeTracesOfBatching(sql, facts);
            return outcome;
        } finally {
            schema.written(sql, facts);
        }
    }

    /** Makes the rows that a write leaves independent of how a member has grouped the commands into transactions. */
    private void removeTracesOfBatching(ParsedSql sql, SchemaFacts facts) throws SQLException {
        if (facts.hasVirtualTables() || !sql.isDml()) {
            flushFullTextIndexes();
        }
        if (sql.kind() == ParsedSql.Kind.ANALYZE) { // Pando's tables are written only when a batch is applied
            link.execute("DELETE FROM main.sqlite_stat1 WHERE tbl GLOB 'pando_*'");
            link.execute("DELETE FROM main.sqlite_stat4 WHERE tbl GLOB 'pando_*'");
        }
    }

    /** A savepoint makes each index write what it has buffered. FTS3 and FTS4 then reset the last row id. */
    private void flushFullTextIndexes() throws SQLException {
        long ofWrite = lastRowId();
        link.execute("SAVEPOINT pando_flush");
        link.execute("RELEASE pando_flush");
        if (lastRowId() != ofWrite) {
            scratch.setLastRowId(ofWrite);
        }
    }

    /** Replays all writes of a handler, in the open transaction. */
    public void replay(byte[] changes, long dateMs) {
        replay(new ChangesReader(changes), changes.length, dateMs);
        useSettings(0);
    }

    /** Replays the writes before an offset. */
    public void replay(ChangesReader changes, int endOffset, long dateMs) {
        while (changes.offset() < endOffset) {
            try {
                replay(changes.next(), dateMs);
            } catch (SQLException e) {
                throw link.links.failure(e);
            }
        }
    }

    private void replay(Write write, long dateMs) throws SQLException {
        useSettings(write.settings());
        Long lastRowId = write.lastRowId();
        if (lastRowId != null) {
            scratch.setLastRowId(lastRowId);
        }
        functions.use(dateMs, write.inputs());
        schema.facts(); // any reload must precede the compilation
        Compiled statement = pool.take(write.sql());
        try {
            Outcome outcome = run(statement, write.values(), /* keepsRows= */ false);
            long changedRows = outcome.changedRows();
            if (changedRows != write.changedRows()) {
                throw new IllegalStateException("A statement changed " + changedRows + " rows on this member, but "
                        + write.changedRows() + " on the leader, so their databases differ: " + write.sql());
            }
        } finally {
            pool.release(statement);
        }
    }
}
