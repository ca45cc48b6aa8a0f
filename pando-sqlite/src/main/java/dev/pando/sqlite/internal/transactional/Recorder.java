package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.store.Attempt;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.Inputs;
import dev.pando.sqlite.internal.changes.RowChecksum;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.changes.Spool;
import dev.pando.sqlite.internal.changes.SqlCode;
import dev.pando.sqlite.internal.changes.Write;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.transactional.engine.SchemaFacts;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Runs the statements of one handler or JDBC transaction, and records its writes. Between calls, the database always
 * equals the state before them plus the recorded writes: a write that fails or is rolled back is removed from both the
 * database and the recording, unless it {@linkplain #keepRowsUnderFail keeps rows}. Runs on the thread that uses the {@link RecordedDatabase}.
 *
 * <p>A write's checksum ignores the order of its changes, because a new query plan alone must not stop an upgrade. An
 * application's function is recorded unless it is declared deterministic, or one random result would halt every member.
 */
final class Recorder extends QueryBackend {
    /** The errors after which SQLite undoes a statement itself, unless the conflict resolution is {@code FAIL}. */
    private static final Set<SQLiteErrorCode> CONFLICTS = Set.of(
            SQLiteErrorCode.SQLITE_CONSTRAINT_UNIQUE, SQLiteErrorCode.SQLITE_CONSTRAINT_PRIMARYKEY,
            SQLiteErrorCode.SQLITE_CONSTRAINT_NOTNULL, SQLiteErrorCode.SQLITE_CONSTRAINT_CHECK);

    private final WriteEngine engine;
    private final RowChecks rowChecks;
    private final ForeignKeyCheck keyCheck;
    private final Attempt attempt;
    private final boolean isReadOnly;

    /** Begins a new transaction with the state before this handler. */
    private final Runnable restart;

    final Spool changes;
    private final Inputs ofReads;
    private final BulkWrites bulk = new BulkWrites();

    /** The position in the changes at each savepoint, by depth. */
    private final List<Long> savepoints = new ArrayList<>();

    /** The inputs of the handler's running statement; null while none runs. */
    private @Nullable Inputs running;

    private long changedRows;
    private long totalChanges;

    /** Applies to a write whose conflict resolution may be {@code FAIL}. */
    private WriteEngine.OnViolation underFail = WriteEngine.OnViolation.THROW;

    /** The value of {@code last_insert_rowid()} that SQLite has not received yet; null if SQLite's own is right. */
    private @Nullable Long postponedRowId;

    /** SQLite's own {@code last_insert_rowid()}, if the latest write has shown it; otherwise null. */
    private @Nullable Long knownRowId;

    /** Whether a write may have violated a deferred constraint. */
    private boolean mayHaveDeferred;

    /** Whether a write without a savepoint has failed. Undoing that is slow, so later writes get a savepoint. */
    private boolean hasReplayed;

    /** Whether recorded writes are being repeated, which nothing may interrupt. */
    private boolean isReplaying;

    /** @param spooling null if the changes stay on the heap */
    Recorder(
            WriteEngine engine,
            RowChecks rowChecks,
            ForeignKeyCheck keyCheck,
            Attempt attempt,
            boolean isReadOnly,
            Spool.@Nullable Rule spooling,
            Runnable restart) {
        super(engine.link);
        this.engine = engine;
        this.rowChecks = rowChecks;
        this.keyCheck = keyCheck;
        this.attempt = attempt;
        this.isReadOnly = isReadOnly;
        this.restart = restart;
        this.changes = new Spool(partsFor(engine, attempt.protocolLevel()), spooling);
        this.ofReads = new Inputs(attempt::random);
    }

    private static Supplier<Changes> partsFor(WriteEngine engine, int protocolLevel) {
        boolean hasForeignKeys = engine.hasForeignKeys();
        if (protocolLevel >= FeatureLevel.DATED_WRITES) {
            return () -> Changes.dated(hasForeignKeys, engine.code);
        }
        SqlCode code = engine.isChecking() ? engine.code : null;
        return () -> new Changes(hasForeignKeys, code);
    }

    /**
     * Lets a write that fails under {@code FAIL} keep its earlier rows, from protocol level 7 on. Its result then has
     * the error, and every member repeats the write up to that error.
     */
    void keepRowsUnderFail() {
        if (changes.isDated()) {
            underFail = WriteEngine.OnViolation.REPORT;
        }
    }

    /** Returns whether SQLite should interrupt what it is running. The store's own statements always finish. */
    boolean shouldInterrupt() {
        if (isReplaying) {
            attempt.keepAlive();
        }
        if (running == null || !engine.isInterruptible()) {
            return false;
        }
        try {
            attempt.checkLimits(changes.size() + running.minimumBytes());
            return attempt.isCancelled();
        } catch (CommandRejectedException e) {
            return true; // the next check throws again, outside SQLite
        }
    }

    @Override
    public void checkLimits() {
        attempt.checkLimits(changes.size());
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public boolean enforcesReadOnly() {
        return engine.options.enforcesReadOnly();
    }

    @Override
    public <T> T read(Backend.Call<T> call) throws SQLException {
        engine.beforeRead();
        engine.functions.useForRead(attempt.statementDateMs(), ofReads);
        engine.counters.startStatement(changedRows, totalChanges);
        running = ofReads;
        try {
            return super.read(call);
        } finally {
            running = null;
            requireNothingWritten();
        }
    }

    private void requireNothingWritten() {
        if (engine.counters.totalSinceStart() != 0) {
            throw new CommandRejectedException("A SELECT has changed the database, as optimize() does. Use a statement"
                    + " that writes, such as INSERT INTO t(t) VALUES ('optimize').");
        }
    }

    @Override
    public Backend.Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack)
            throws SQLException {
        if (isReadOnly) {
            return super.write(statement, values, rollBack);
        }
        Long rowIdBefore = knownRowId;
        knownRowId = null;
        SchemaFacts facts = engine.schema.facts();
        if (engine.hasForeignKeys()) {
            mayHaveDeferred |= facts.hasDeferredKeys() || isDeferring();
        }
        ParsedSql sql = statement.parsed;
        engine.beforeWrite(sql);
        boolean hasWrongKeys = keyCheck.prepare(sql);
        boolean isRepeated = bulk.repeats(sql);
        boolean isBulk = changes.isLarge() && bulk.skips(sql);
        boolean gainsWithoutSavepoint = engine.mayBuffer(sql) || ((isBulk || isRepeated) && !mayKeepRows(sql, facts));
        // A replay may switch defer_foreign_keys off, and SQLite then forgets all violations so far.
        boolean mustNotReplay = hasReplayed || isDeferring() || engine.pool.hasOpenResult();
        boolean hasSavepoint = hasWrongKeys || mustNotReplay || !gainsWithoutSavepoint;
        WriteEngine.Purpose purpose = isBulk ? WriteEngine.Purpose.RECORD_UNCHECKED : WriteEngine.Purpose.RECORD;
        if (hasSavepoint) {
            engine.control("SAVEPOINT pando_statement");
        }
        Backend.Result result;
        try {
            result = hasWrongKeys
                    ? runWithWrongKeys(statement, values, facts)
                    : runAndRecord(statement, values, facts, purpose);
        } catch (SQLException e) {
            requireCatchable(e);
            if (hasWrongKeys) {
                keyCheck.verifyFailure(sql, e);
            }
            if (sql.isDml()) {
                changedRows = 0;
            }
            if (!engine.isInTransaction()) {
                restore();
                rollBack.run();
            } else if (hasSavepoint) {
                undoStatement(e, sql, facts);
            } else if (!isUndone(e, sql, facts)) {
                replayFromLastSavepoint();
            }
            throw e;
        }
        if (hasSavepoint) {
            engine.control("RELEASE pando_statement");
        }
        if (sql.isDml() && result.failure() == null && !hasWrongKeys && !mayHideRowId(facts)) {
            knownRowId = engine.changed.lastInsertedRowIdOr(rowIdBefore);
        }
        checkLimits();
        return result;
    }

    /** The inserts of triggers and virtual tables would hide whether the statement itself has inserted a row. */
    private static boolean mayHideRowId(SchemaFacts facts) {
        return facts.hasTriggers() || facts.hasVirtualTables();
    }

    /** Runs a write that should have the other setting of foreign keys, and throws if that changes its outcome. */
    private Backend.Result runWithWrongKeys(Compiled statement, List<@Nullable Object> values, SchemaFacts facts)
            throws SQLException {
        ParsedSql sql = statement.parsed;
        long sizeBefore = changes.size();
        Backend.Result result = runAndRecord(statement, values, facts, WriteEngine.Purpose.RECORD);
        Set<String> suspects = keyCheck.verify(sql, sql.isDml() ? changedRows : 0);
        long orphans = keyCheck.countOrphans(suspects);
        if (orphans == 0) {
            return result;
        }
        engine.control("ROLLBACK TO pando_statement"); // an imported table may have had them before
        engine.schema.undone();
        changes.truncate(sizeBefore);
        if (orphans > keyCheck.countOrphans(suspects)) {
            throw keyCheck.difference(sql, "leaves rows of " + suspects + " without a parent");
        }
        return runAndRecord(statement, values, facts, WriteEngine.Purpose.RECORD);
    }

    private Backend.Result runAndRecord(
            Compiled statement, List<@Nullable Object> values, SchemaFacts facts, WriteEngine.Purpose purpose)
            throws SQLException {
        ParsedSql sql = statement.parsed;
        boolean readsLastRowId = facts.readsLastRowId() || sql.names().contains("LAST_INSERT_ROWID");
        Long lastRowId = readsLastRowId ? Long.valueOf(lastRowId()) : null;
        boolean readsChanges = facts.readsChanges() || sql.names().contains("CHANGES");
        if (readsChanges && engine.counters.changes() != changedRows) {
            engine.scratch.setChanges(changedRows); // SQLite returns to this value after each trigger
        }
        Inputs inputs = new Inputs(attempt::random);
        long dateMs = changes.isDated() ? attempt.statementDateMs() : attempt.dateMs();
        engine.functions.use(dateMs, inputs);
        engine.counters.startStatement(changedRows, totalChanges);
        boolean mayFail = sql.isDml() && (facts.hasOrFail() || sql.names().contains("FAIL"));
        WriteEngine.Outcome outcome;
        running = inputs;
        try {
            outcome = engine.run(statement, values, purpose, mayFail ? underFail : WriteEngine.OnViolation.THROW);
            rowChecks.verify(sql, engine.schema);
        } finally {
            running = null;
            totalChanges = engine.counters.visibleTotal();
            if (postponedRowId != null && engine.changed.hasInsertedRowId()) {
                postponedRowId = null;
            }
        }
        if (engine.isChecking()) {
            rowChecks.verifyOptions(sql, facts);
        }
        if (engine.functions.hasReadClock() && dateMs != attempt.dateMs()) {
            inputs.recordDate(dateMs);
        }
        boolean omitsChecksum = !changes.isDated() && engine.isChecksumAmbiguous();
        RowChecksum checksum = omitsChecksum ? null : outcome.checksum();
        boolean hasFailed = outcome.failure() != null;
        changes.add(new Write(
                sql.text(), values, engine.settings(), lastRowId, inputs, outcome.changedRows(), checksum, hasFailed));
        if (sql.isDml()) {
            changedRows = outcome.changedRows();
        }
        return new Backend.Result(outcome.rows(), engine.counters.totalSinceStart(), outcome.failure());
    }

    /** Undoes a failed statement that had no savepoint of its own. */
    private void replayFromLastSavepoint() {
        hasReplayed = true;
        int settings = engine.settings();
        long lastRowId = lastRowId();
        int depth = savepoints.size() - 1;
        engine.control(depth < 0 ? "ROLLBACK TO pando_handler" : "ROLLBACK TO pando_" + depth);
        engine.schema.undone();
        replay(depth < 0 ? 0 : savepoints.get(depth), changes.size());
        engine.useSettings(settings);
        engine.scratch.setLastRowId(lastRowId);
    }

    /**
     * Undoes a failed statement, unless SQLite has certainly done so. A needless rollback after DDL would also end the
     * handler's open results.
     */
    private void undoStatement(SQLException error, ParsedSql sql, SchemaFacts facts) {
        if (!isUndone(error, sql, facts)) {
            engine.control("ROLLBACK TO pando_statement");
            engine.schema.undone();
        }
        engine.control("RELEASE pando_statement");
    }

    /** Returns whether SQLite has certainly undone a failed statement. */
    private static boolean isUndone(SQLException error, ParsedSql sql, SchemaFacts facts) {
        boolean isConflict = error instanceof SQLiteException sqlite && CONFLICTS.contains(sqlite.getResultCode());
        return isConflict && sql.isDml() && !mayKeepRows(sql, facts);
    }

    private static boolean mayKeepRows(ParsedSql sql, SchemaFacts facts) {
        return facts.hasOrFail() || sql.names().contains("FAIL") || facts.hasVirtualTables();
    }

    /** Rebuilds the state before the failed statement, after {@code ON CONFLICT ROLLBACK} has undone the batch. */
    private void restore() {
        int settings = engine.settings();
        Counters counters = counters();
        replayAll();
        continueLazilyFrom(settings, counters);
        sendRowId();
    }

    /** Begins a new transaction, and repeats the recorded writes and savepoints. */
    void replayAll() {
        restart.run();
        long position = 0;
        for (int depth = 0; depth < savepoints.size(); depth++) {
            replay(position, savepoints.get(depth));
            position = savepoints.get(depth);
            engine.control("SAVEPOINT pando_" + depth);
        }
        replay(position, changes.size());
    }

    private void replay(long from, long to) {
        isReplaying = true;
        try {
            changes.forEachPart(from, to, (part, end) -> engine.replayer.replay(part, end, attempt.dateMs()));
        } finally {
            isReplaying = false;
        }
    }

    /**
     * Gives the connection what an earlier statement has left there, for a caller that compiles each statement just
     * before it runs. Setting the last row id costs as much as a write, and few statements read it before an insert has
     * replaced it.
     */
    void continueLazilyFrom(int settings, Counters counters) {
        engine.useSettings(settings);
        setCounters(counters);
    }

    @Override
    public void setCounters(Counters counters) {
        postponedRowId = counters.lastRowId();
        knownRowId = null;
        changedRows = counters.changedRows();
        totalChanges = counters.totalChanges();
    }

    @Override
    public Counters counters() {
        return new Counters(lastRowId(), changedRows, totalChanges);
    }

    @Override
    public Compiled compile(StatementPool pool, String sql) throws SQLException {
        if (postponedRowId != null && mayNeedRowId(pool.parse(sql))) {
            sendRowId();
        }
        return super.compile(pool, sql);
    }

    private boolean mayNeedRowId(ParsedSql sql) {
        SchemaFacts facts = engine.schema.facts();
        return facts.readsLastRowId()
                || mayHideRowId(facts)
                || !(sql.isDml() || sql.kind() == ParsedSql.Kind.SELECT)
                || sql.text().toLowerCase(Locale.ROOT).contains("last_insert_rowid");
    }

    private void sendRowId() {
        long wanted = Objects.requireNonNull(postponedRowId);
        postponedRowId = null;
        if (lastRowId() != wanted) { // setting it costs ten times as much
            engine.scratch.setLastRowId(wanted);
        }
        knownRowId = null;
    }

    @Override
    public long changedRows() {
        return changedRows;
    }

    @Override
    public long lastRowId() {
        if (postponedRowId != null) {
            return postponedRowId;
        }
        return knownRowId != null ? knownRowId : engine.scratch.lastRowId();
    }

    /**
     * Switches a setting, but ignores a request to stop deferring foreign keys: SQLite would forget the pending
     * violations. Deferring ends with the transaction instead.
     */
    @Override
    public void set(Setting setting, boolean isOn) {
        if (isOn || setting != Setting.DEFER_FOREIGN_KEYS) {
            engine.useSettings(setting.switchedIn(engine.settings(), isOn));
        }
    }

    @Override
    public void wantForeignKeys(boolean isOn) {
        keyCheck.want(isOn);
    }

    @Override
    public void optimize(int mask) throws SQLException {
        if (isReadOnly || !engine.isChecking()) {
            return;
        }
        int settings = engine.settings();
        try {
            for (String sql : read(() -> Optimizer.statementsFor(engine.link, mask))) {
                set(Setting.LIMITED_ANALYSIS, Optimizer.isLimited(mask));
                Compiled statement = read(() -> engine.pool.take(sql));
                write(statement, List.of(), () -> {});
                engine.pool.release(statement); // after a failure, the end of the handler does that
            }
        } finally {
            engine.useSettings(settings);
        }
    }

    @Override
    public void pushSavepoint() {
        engine.control("SAVEPOINT pando_" + savepoints.size());
        savepoints.add(changes.size());
    }

    @Override
    public void rollBackTo(int depth) {
        engine.control("ROLLBACK TO pando_" + depth);
        engine.schema.undone();
        changes.truncate(savepoints.get(depth));
        savepoints.subList(depth + 1, savepoints.size()).clear();
    }

    @Override
    public void release(int depth) {
        engine.control("RELEASE pando_" + depth);
        savepoints.subList(depth, savepoints.size()).clear();
    }

    @Override
    public boolean hasWritesAfter(int depth) {
        return changes.size() > savepoints.get(depth);
    }

    @Override
    public void checkDeferred() throws SQLException {
        if (mayHaveDeferred) {
            engine.beforeRead(); // the check would flush full-text indexes
            engine.scratch.checkDeferred();
        }
    }

    @Override
    public void transactionEnded() {
        if (!isDeferring()) {
            return;
        }
        try {
            checkDeferred();
            engine.useSettings(Setting.DEFER_FOREIGN_KEYS.switchedIn(engine.settings(), false));
        } catch (SQLException e) {
            // The violation is older than the transaction, and the handler can still correct it.
        }
    }

    private boolean isDeferring() {
        return Setting.DEFER_FOREIGN_KEYS.isOnIn(engine.settings());
    }

    /** Checks what the returned handler has left, and returns its changes. */
    byte[] finish() throws SQLException {
        checkEnd();
        return changes.toBytes();
    }

    /** Throws unless the changes may be committed. */
    void checkEnd() throws SQLException {
        checkLimits();
        if (engine.schema.facts().hasTemporaryObjects()) {
            throw new CommandRejectedException(SqlRules.TEMPORARY_OBJECT);
        }
        checkDeferred();
        if (isDeferring()) {
            engine.resetSettings();
            checkDeferred(); // SQLite 3.49 has just forgotten the repairs that were made while deferring
        }
        if (mayHaveDeferred) {
            engine.scratch.checkNoSurplus();
        }
    }
}
