package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.changes.RowChecksum;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.changes.SqlCode;
import dev.pando.sqlite.internal.changes.Write;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Extensions;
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

    public final ChangedRows changed;
    public final Replayer replayer;
    public final SqlCode code;
    public final DatabaseOptions options;

    final FullTextBuffers fullText;
    final ReusedNames reusedNames;

    private final MathFunctions math;
    private final RowChecksums checksums;

    /** Null until the engine {@linkplain #startChecking checks its writes}. */
    private @Nullable KeyTriggers keyTriggers;

    /** The bits of each {@link Setting} that is on. */
    private int settings;

    private boolean isInTransaction;
    private boolean isInterruptible = true;
    private boolean hasForeignKeys = true;

    /** Why a write runs, which decides what its {@link Outcome} has. */
    public enum Purpose {
        /** For a handler: the rows of {@code RETURNING}, the {@link #changed} rows, and their checksum. */
        RECORD,
        /** Like {@link #RECORD}, without the checksum. */
        RECORD_UNCHECKED,
        /** For a replay: the checksum. */
        COMPARE,
        /** For a replay: only the number of rows. */
        COUNT;

        private boolean isRecorded() {
            return this == RECORD || this == RECORD_UNCHECKED;
        }
    }

    /**
     * @param changedRows see {@link Write#changedRows}
     * @param checksum null if it was not wanted, or the engine does not check its writes
     * @param failure null unless a constraint has stopped the write, under {@link OnViolation#REPORT}
     */
    public record Outcome(
            @Nullable Rows rows,
            long changedRows,
            @Nullable RowChecksum checksum,
            @Nullable SQLException failure) {}

    /** What happens if a write violates a constraint. */
    public enum OnViolation {
        THROW,
        /** If the write may have kept rows, its {@link Outcome} describes them, and has the error. */
        REPORT
    }

    public WriteEngine(Links links, Path file, DatabaseOptions options) {
        this.options = options;
        link = links.openWithoutGeneratedKeys(file);
        link.set("synchronous = OFF");
        link.set("auto_vacuum = FULL"); // must precede the switch to WAL, which creates the file's first page
        link.configureAsWriter();
        pool = new StatementPool(link.connection, SqlClassifier::classify, MAX_IDLE_SQL_CHARS);
        schema = new SchemaCache(link, pool);
        counters = new ChangeCounters(link);
        Link original = links.openInMemory();
        String sqliteVersion = original.query("SELECT sqlite_version()", row -> row.getString(1))
                .get(0);
        code = new SqlCode(sqliteVersion, !options.extensions().equals(Extensions.NONE));
        functions = new RecordedFunctions(link, original, counters);
        math = new MathFunctions(link, original);
        scratch = new Scratch(link);
        fullText = new FullTextBuffers(link, scratch);
        changed = new ChangedRows(link);
        checksums = new RowChecksums(link, pool, changed);
        reusedNames = new ReusedNames(link);
        replayer = new Replayer(this);
        link.onRollback(() -> isInTransaction = false);
        resetSettings();
    }

    /** Returns whether the engine follows the rules of protocol level 6, and not those of release 0.6. */
    public boolean isChecking() {
        return keyTriggers != null;
    }

    /**
     * Changes to the rules of protocol level 6. That is permanent, because SQLite cannot restore a function that was
     * replaced. Call it only between transactions.
     */
    public void startChecking() {
        math.define();
        functions.define(link, options.extensions());
        link.reloadSchema(); // SQLite has disabled any index whose collation was missing
        keyTriggers = new KeyTriggers(link, changed);
    }

    /** Returns false also after SQLite has rolled back by itself. */
    public boolean isInTransaction() {
        return isInTransaction;
    }

    public void begin() {
        if (keyTriggers != null) { // a rollback of the transaction must not undo this
            keyTriggers.update(schema.facts(), /* mayChange= */ true);
        }
        link.beginWriting();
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
        resetSettings();
    }

    /** Sets, releases or rolls back to a savepoint. Without a transaction, a release would commit. */
    public void control(String sql) {
        if (!isInTransaction) {
            throw new IllegalStateException("SQLite has rolled back the handler's transaction.");
        }
        fullText.flushBefore(null);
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

    /** Returns to the settings with which a handler starts. */
    public void resetSettings() {
        useSettings(options.settings());
    }

    public void useSettings(int wanted) {
        int changed = settings ^ wanted;
        if (changed == 0) {
            return;
        }
        settings |= wanted; // after a failure halfway, the next reset covers all that may be on
        for (Setting setting : Setting.values()) {
            if (setting.isOnIn(changed)) {
                link.set(setting.assignment(setting.isOnIn(wanted)));
            }
        }
        settings = wanted;
    }

    /** Prepares for a handler's read. The caller prepares the {@link #functions}. */
    public void beforeRead() {
        fullText.flushBefore(null);
        math.use(schema.facts(), null);
    }

    /** Prepares for a handler's write. */
    public void beforeWrite(ParsedSql sql) {
        fullText.flushBefore(sql.text());
    }

    /** Returns whether a write is much faster without a savepoint, which would flush a full-text index. */
    public boolean mayBuffer(ParsedSql sql) {
        return isChecking() && FullTextBuffers.mayBuffer(sql, schema.facts());
    }

    /** Runs a write to its end. The caller has prepared the {@link #functions}. */
    public Outcome run(Compiled statement, List<@Nullable Object> values, Purpose purpose, OnViolation onViolation)
            throws SQLException {
        isInterruptible = false;
        try {
            return runAndExamine(statement, values, purpose, onViolation);
        } finally {
            isInterruptible = true;
        }
    }

    /** Returns whether a member of release 0.7 may compute another checksum for the write that has just run. */
    public boolean isChecksumAmbiguous() {
        return changed.hasKeys() && reusedNames.hasSeenReuse();
    }

    /** Returns false while the engine runs its own statements around a write, which must always finish. */
    public boolean isInterruptible() {
        return isInterruptible;
    }

    private Outcome runAndExamine(
            Compiled statement, List<@Nullable Object> values, Purpose purpose, OnViolation onViolation)
            throws SQLException {
        ParsedSql sql = statement.parsed;
        SchemaFacts facts = schema.facts();
        boolean hasChecksum = isChecking() && (purpose == Purpose.RECORD || purpose == Purpose.COMPARE);
        if (keyTriggers != null && sql.isDml()) {
            // A new trigger would abort the handler's open results.
            hasChecksum &= keyTriggers.update(facts, /* mayChange= */ !purpose.isRecorded() || !pool.hasOpenResult());
        } else if (keyTriggers != null && sql.hasVerb("ALTER") && facts.hasTemporaryObjects()) {
            keyTriggers.dropAll(); // SQLite confuses their table with a temporary one of the same name
        }
        String newestTable = hasChecksum && sql.copiesIntoNewTable() ? checksums.newestTable() : null;
        List<String> namesBefore = sql.hasVerb("ALTER") ? reusedNames.currentNames() : null;
        math.use(facts, sql);
        Rows rows = null;
        SQLException failure = null;
        long changedRows;
        changed.begin(facts, purpose != Purpose.COUNT);
        try {
            try {
                rows = execute(statement, values, facts, purpose.isRecorded());
            } catch (SQLException e) {
                boolean isViolation = e.getErrorCode() == Codes.SQLITE_CONSTRAINT && isInTransaction;
                boolean isReported = onViolation == OnViolation.REPORT && isViolation;
                if (!isReported || (purpose.isRecorded() && !mayHaveKeptRows(facts))) {
                    throw e;
                }
                failure = e;
            }
            changedRows = sql.isDml() ? counters.changes() : 0;
            changed.end();
            removeTracesOfBatching(sql, facts);
        } finally {
            changed.end();
            schema.written(sql, facts);
        }
        SchemaFacts after = schema.facts();
        if (namesBefore != null) {
            reusedNames.afterAlter(namesBefore);
        }
        return new Outcome(rows, changedRows, hasChecksum ? checksumOf(sql, after, newestTable) : null, failure);
    }

    /**
     * SQLite does not say whether it has undone a failed write. It counts the kept rows of the write itself, but counts
     * those of a trigger either way. Replaying a write that was undone is harmless.
     */
    private boolean mayHaveKeptRows(SchemaFacts facts) {
        boolean hasTouchedRows = counters.totalSinceStart() > 0 || changed.count() > 0;
        return counters.changes() > 0 || (facts.hasTriggers() && hasTouchedRows);
    }

    private @Nullable Rows execute(
            Compiled statement, List<@Nullable Object> values, SchemaFacts facts, boolean keepsRows)
            throws SQLException {
        // With statistics, a plan depends on what date('now') was when the statement was compiled.
        try (Compiled fresh = facts.hasStatistics() ? statement.recompile() : null) {
            Compiled running = Objects.requireNonNullElse(fresh, statement);
            Rows rows = null;
            isInterruptible = true;
            if (keepsRows) {
                rows = running.readAll(values);
            } else {
                running.runToEnd(values);
            }
            link.checkCollations();
            return rows;
        } catch (SQLException e) {
            // After a wrong comparison, SQLite may miss an entry of an index, and take that for corruption.
            throw Objects.requireNonNullElse(link.takeCollationFailure(), e);
        } finally {
            isInterruptible = false;
        }
    }

    /** @param newestBefore the newest table before a statement that may have created and filled one; otherwise null */
    private RowChecksum checksumOf(ParsedSql sql, SchemaFacts facts, @Nullable String newestBefore)
            throws SQLException {
        if (sql.isDml()) {
            return checksums.ofChangedRows(facts, sql.names());
        }
        String newest = newestBefore == null ? null : checksums.newestTable();
        return checksums.ofDefinition(Objects.equals(newest, newestBefore) ? null : newest, facts);
    }

    /** Makes the rows that a write leaves independent of how a member has grouped the commands into transactions. */
    private void removeTracesOfBatching(ParsedSql sql, SchemaFacts facts) throws SQLException {
        if (mayBuffer(sql)) {
            fullText.defer(sql);
        } else if (facts.hasVirtualTables() || !sql.isDml()) {
            fullText.flush();
        }
        if (sql.kind() == ParsedSql.Kind.ANALYZE) { // Pando's tables are written only when a batch is applied
            long totalBefore = counters.total();
            link.execute("DELETE FROM main.sqlite_stat1 WHERE tbl GLOB 'pando_*'");
            link.execute("DELETE FROM main.sqlite_stat4 WHERE tbl GLOB 'pando_*'");
            counters.hideSince(totalBefore);
        }
    }
}
