package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.jdbc.internal.transaction.MigrationLock;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Runs the statements of one connection on its member, each in its {@link SqlTransaction}. One thread uses it at a time.
 * A client's session has no stand-ins, so it calls the methods that take a {@link ParsedSql}.
 */
public final class DriverBackend extends StandInBackend {
    /** A query without these words reads no table. */
    private static final Pattern TABLE_ACCESS = Pattern.compile("(?i)\\b(FROM|IN)\\b");

    private final MemberDatabase database;
    private final ConnectionPragmas pragmas;
    private final ResultFiles files;
    private final TemporaryTables temporary;
    private final SqlTransaction.Context context;
    private final Runnable onClose;

    private long lastRowId;
    private long changedRows;
    private long totalChanges;

    private boolean isInTransaction;

    /** Null until a statement needs it, and always in auto-commit mode. */
    private @Nullable SqlTransaction transaction;

    /** The number of statements in that transaction. */
    private int statements;

    /** {@link #statements} before the latest statement, which may not be part of the transaction. */
    private int statementsBefore;

    /** Null unless {@link MemberDatabase#KEEP_LOCK} is set. */
    private @Nullable MigrationLock migration;

    DriverBackend(MemberDatabase database, ConnectionOptions options, Runnable onClose) {
        super(options, new CallLimits(database.environment, options.busyTimeout()));
        this.database = database;
        OpenSnapshots snapshots = new OpenSnapshots(database, limits, this::shouldStopQuery);
        this.files = new ResultFiles(database.directory, limits);
        this.temporary = new TemporaryTables(database, limits, this::shouldStopQuery);
        this.context =
                new SqlTransaction.Context(database, options, limits, snapshots, files, temporary, new DataVersion());
        this.onClose = onClose;
        this.pragmas = new ConnectionPragmas(options, limits);
    }

    private interface Work<T> {
        T run(SqlTransaction current) throws SQLException;
    }

    /** Called often while a statement runs on a snapshot. */
    private boolean shouldStopQuery() {
        touch();
        limits.noteProgress();
        return limits.stopError() != null;
    }

    /** Keeps the open transaction's lock for a further lease. */
    public void touch() {
        if (transaction != null) {
            transaction.touch();
        }
    }

    /** With local consistency, waits until this member has a state that the client has seen on another one. */
    public void catchUpWith(long seenCommits) throws SQLException {
        if (options.consistency() == Consistency.LOCAL && database.appliedCommits() < seenCommits) {
            database.barrier(Consistency.LINEARIZABLE, limits);
        }
    }

    private SqlTransaction newTransaction() {
        return new SqlTransaction(context, pragmas.stateWith(counters()), migration);
    }

    private SqlTransaction openTransaction() {
        if (transaction == null) {
            transaction = newTransaction();
        }
        return transaction;
    }

    private boolean isStarted() {
        return transaction != null && transaction.isStarted();
    }

    /** Returns whether a read takes the write lock, if it is the first statement of its transaction. */
    private boolean locksForReads() {
        return isInTransaction && !isReadOnly() && !pragmas.isQueryOnly() && !options.defersLock();
    }

    /** Runs work in the open transaction, or else in one of its own. */
    private <T> T run(Work<T> work) throws SQLException {
        if (!isInTransaction) {
            return runAlone(work);
        }
        requireNoHandler();
        statements++;
        return work.run(openTransaction());
    }

    /** Like {@link #run}, for work whose result may have a {@link ResultFile}. */
    private <T> T runForRows(Work<T> work, Function<T, @Nullable Rows> rowsOf) throws SQLException {
        try {
            T result = run(work);
            files.claim(rowsOf.apply(result), isInTransaction);
            return result;
        } finally {
            files.dropUnclaimed();
        }
    }

    private <T> T runAlone(Work<T> work) throws SQLException {
        requireNoHandler();
        SqlTransaction alone = newTransaction();
        try {
            T result = work.run(alone);
            alone.commit();
            return result;
        } finally {
            alone.close();
        }
    }

    @Override
    public Compiled.Shape shapeOf(String sql, ParsedSql parsed) throws SQLException {
        SqlTransaction current = transaction != null ? transaction : newTransaction();
        Compiled.Shape known = current.tryToDescribe(parsed.text(), temporary.areNeededBy(parsed));
        return known != null ? known : describeLatest(parsed);
    }

    /**
     * This member may lag behind, so only a real read proves an error. A write needs that whatever the consistency. A
     * pool does not roll back after a failed prepare, so that read starts no transaction.
     */
    private Compiled.Shape describeLatest(ParsedSql statement) throws SQLException {
        Work<Compiled.Shape> read =
                reading(Step.describing(statement.text()), temporary.areNeededBy(statement), /* locks= */ false);
        if (isStarted()) {
            return run(read);
        }
        if (statement.isWrite() && options.consistency() == Consistency.LOCAL) {
            database.barrier(Consistency.LINEARIZABLE, limits);
        }
        return runAlone(read);
    }

    private static <T> Work<T> reading(Step<T> step, boolean needsTemporary, boolean locks) {
        return current -> needsTemporary ? current.readWithTemporary(step, locks) : current.read(step, locks);
    }

    @Override
    public Opened open(Compiled statement, List<@Nullable Object> values, long maxRows) throws SQLException {
        return open(statement.parsed, values, maxRows);
    }

    public Opened open(ParsedSql parsed, List<@Nullable Object> values, long maxRows) throws SQLException {
        String sql = OwnTables.hideIn(PragmaTables.replaceIn(parsed.text(), name -> ownPragmaTable(name, parsed)));
        if (temporary.areNeededBy(parsed)) { // a cursor would keep the private reader on its state
            return new Opened(null, readWhole(Step.reading(sql, values, maxRows, files), /* needsTemporary= */ true));
        }
        // A pool tests its idle connections with a query such as SELECT 1, and never ends that transaction.
        if (isInTransaction && !isStarted() && !TABLE_ACCESS.matcher(sql).find()) {
            return runAlone(alone -> alone.open(sql, values, maxRows, /* locks= */ false));
        }
        return runForRows(current -> current.open(sql, values, maxRows, locksForReads()), Opened::rows);
    }

    /** Returns a task that ends a transaction whose only statement was an ignored read, as in a pool's test query. */
    @Override
    public Runnable ifResultIsIgnored() {
        SqlTransaction current = statementsBefore == 0 && statements == 1 ? transaction : null;
        return () -> {
            if (current != null && current.equals(transaction) && statements == 1 && current.hasOnlyRead()) {
                endTransaction();
            }
        };
    }

    @Override
    public @Nullable Rows report(Compiled statement, List<@Nullable Object> values) throws SQLException {
        return report(statement.parsed, values);
    }

    public @Nullable Rows report(ParsedSql parsed, List<@Nullable Object> values) throws SQLException {
        pragmas.assign(parsed);
        Optional<Rows> own = ownPragma(parsed.pragmaName());
        if (own.isPresent()) {
            return own.get();
        }
        Step<Result> step = Step.reading(parsed.text(), values, 0, files);
        Rows rows = readWhole(step, temporary.areNeededBy(parsed));
        return rows == null ? null : OwnTables.hideInPragma(parsed.pragmaName(), rows);
    }

    private @Nullable Rows readWhole(Step<Result> step, boolean needsTemporary) throws SQLException {
        return runForRows(reading(step, needsTemporary, locksForReads()), Result::rows)
                .rows();
    }

    /** Like {@link #ownPragma}, but also returns an empty value if the application has a table of that name. */
    private Optional<Rows> ownPragmaTable(String name, ParsedSql query) throws SQLException {
        Optional<Rows> own = ownPragma(name);
        if (own.isEmpty()) {
            return own;
        }
        Step<Boolean> lookUp = (pool, backend) -> new TemporarySchema(pool, backend).hasTable("pragma_" + name);
        boolean isHidden = run(reading(lookUp, temporary.areNeededBy(query), locksForReads()));
        return isHidden ? Optional.empty() : own;
    }

    /** Returns what a pragma reports, or an empty value if the database itself reports it. */
    private Optional<Rows> ownPragma(String name) throws SQLException {
        if (!name.equals("data_version")) {
            return pragmas.report(name);
        }
        Head seen = run(current -> current.readHead(locksForReads()));
        return Optional.of(Rows.ofInteger(name, context.dataVersion().at(seen)));
    }

    @Override
    public void noteIgnored(ParsedSql statement) {
        pragmas.assign(statement);
    }

    @Override
    public void copy(Compiled statement, List<@Nullable Object> values) throws SQLException {
        boolean isVacuum = statement.parsed.argument().equals(CopyStatements.VACUUM);
        if (isVacuum && isInTransaction) {
            throw DB.newSQLException(Codes.SQLITE_ERROR, "cannot VACUUM from within a transaction");
        }
        if (transaction != null && !transaction.hasOnlyRead()) {
            throw DB.newSQLException(Codes.SQLITE_BUSY, "Commit or roll back this connection's writes before a backup");
        }
        Step<Result> naming = Step.reading(statement.parsed.text(), values, 0, files);
        Work<Result> read = reading(naming, temporary.areNeededBy(statement.parsed), /* locks= */ false);
        Result name = isStarted() ? run(read) : runAlone(read);
        Snapshot seen = transaction == null ? null : transaction.openSnapshot();
        CopyTarget.write(
                Objects.requireNonNull(name.rows()).values().getFirst().getFirst(),
                isVacuum ? CopyTarget.IfExists.FAIL : CopyTarget.IfExists.REPLACE,
                database.directory,
                file -> {
                    if (seen == null) {
                        database.export(file, limits);
                    } else {
                        database.export(seen, file, limits);
                    }
                });
    }

    @Override
    public void beforeStatement() {
        statementsBefore = statements;
    }

    @Override
    public void lockForWriting() throws SQLException {
        if (pragmas.isQueryOnly()) {
            throw DB.newSQLException(Codes.SQLITE_READONLY, "attempt to write a readonly database");
        }
        if (isOpenedReadOnly()) {
            return; // as on SQLite
        }
        run(current -> {
            current.lock();
            return true;
        });
    }

    @Override
    public Rows describe(MetadataCall call) throws SQLException {
        Step<Rows> step = (pool, backend) -> backend.read(() -> pool.describe(call));
        return OwnTables.hideInMetadata(run(reading(step, temporary.exist(), locksForReads())));
    }

    @Override
    public Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        return write(statement.parsed, values, rollBack);
    }

    public Result write(ParsedSql parsed, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        AtomicReference<Counters> afterFailure = new AtomicReference<>(counters());
        Step<Step.Written> step = Step.writing(parsed.text(), values, files, afterFailure::set);
        Step.Written written;
        try {
            written = runForRows(writing(parsed, step), Step.Written::rows);
        } catch (SQLException e) {
            Counters left = Objects.requireNonNull(afterFailure.get());
            lastRowId = left.lastRowId();
            totalChanges = left.totalChanges();
            if (parsed.isDml()) {
                changedRows = 0;
            }
            showCounters();
            if (e instanceof Step.RollbackDemand demand) {
                rollBackFor(demand.error, rollBack);
                throw demand.error;
            }
            throw e;
        }
        if (!isInTransaction) {
            commitsInCall++;
        }
        changedRows = written.changedRows();
        lastRowId = written.lastRowId();
        totalChanges += written.result().totalChanges();
        showCounters();
        written.requireSuccess();
        return written.result();
    }

    private <T> Work<T> writing(ParsedSql sql, Step<T> step) {
        if (temporary.areNeededBy(sql)) {
            return current -> current.writeWithTemporary(sql, step, locksForReads());
        }
        boolean mayGuess = !isInTransaction && migration == null;
        return current -> mayGuess ? current.writeAlone(step) : current.write(step);
    }

    /** If the application ignores the loss of earlier writes, its commit must not store only the later ones. */
    private void rollBackFor(SQLException error, Runnable rollBack) {
        boolean losesWrites = transaction != null && transaction.hasSucceededInWriting();
        rollBack.run();
        if (losesWrites && isInTransaction) {
            openTransaction().fail(Errors.translate(error, limits));
        }
    }

    @Override
    public void optimize(int mask) throws SQLException {
        run(current -> current.write((pool, backend) -> {
            backend.optimize(mask);
            return true;
        }));
    }

    @Override
    public long changedRows() {
        return changedRows;
    }

    @Override
    public Counters counters() {
        return new Counters(lastRowId, changedRows, totalChanges);
    }

    @Override
    public void setCounters(Counters counters) {
        lastRowId = counters.lastRowId();
        changedRows = counters.changedRows();
        totalChanges = counters.totalChanges();
        showCounters();
        if (transaction != null) {
            transaction.defer(draft -> draft.setCounters(counters));
        }
    }

    private void showCounters() {
        if (transaction != null) {
            transaction.showCounters(counters());
        }
    }

    @Override
    public long lastRowId() {
        return lastRowId;
    }

    @Override
    public void set(Setting setting, boolean isOn) {
        if (isInTransaction) {
            defer(backend -> backend.set(setting, isOn));
            openTransaction().temporary.set(setting, isOn);
            pragmas.setInTransaction(setting, isOn);
        }
        pragmas.set(setting, isOn);
    }

    @Override
    public void wantForeignKeys(boolean isOn) {
        pragmas.setForeignKeys(isOn);
    }

    @Override
    public void pushSavepoint() {
        defer(Backend::pushSavepoint);
        openTransaction().temporary.pushSavepoint();
    }

    @Override
    public void rollBackTo(int depth) {
        defer(backend -> backend.rollBackTo(depth));
        openTransaction().temporary.rollBackTo(depth);
    }

    @Override
    public void release(int depth) {
        defer(backend -> backend.release(depth));
        openTransaction().temporary.release(depth);
    }

    private void defer(Consumer<Backend> action) {
        statements++;
        openTransaction().defer(action);
    }

    @Override
    public void checkDeferred() throws SQLException {
        openTransaction().checkDeferred();
    }

    @Override
    public void transactionBegun() {
        isInTransaction = true;
    }

    @Override
    public void commit() throws SQLException {
        if (transaction == null) {
            return;
        }
        try {
            transaction.commit();
        } catch (SQLException e) {
            throw Errors.failedCommit(e);
        }
        files.onCommit();
        if (transaction.hasSucceededInWriting()) {
            commitsInCall++;
        }
    }

    @Override
    public void beforeRollback() throws SQLException {
        if (transaction == null || limits.closedBy() != null) {
            return;
        }
        try {
            transaction.rollBack();
        } catch (SQLException e) {
            SQLException failure = Errors.failedRollback(e);
            limits.closeFor(failure);
            throw failure;
        }
    }

    @Override
    public void transactionEnded() {
        isInTransaction = false;
        pragmas.onTransactionEnd();
        endTransaction();
    }

    private void endTransaction() {
        SqlTransaction ended = transaction;
        transaction = null;
        statements = 0;
        files.onTransactionEnd();
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public void noteQueryOnly(boolean isOn) {
        pragmas.setQueryOnly(isOn);
    }

    @Override
    public boolean needsWriteAccess(Compiled statement) throws SQLException {
        return needsWriteAccess(statement.parsed);
    }

    public boolean needsWriteAccess(ParsedSql parsed) throws SQLException {
        if (!parsed.hasVerb("CREATE") && !parsed.hasVerb("DROP")) {
            return true;
        }
        return targetOf(parsed) != WriteProbe.Target.NOTHING;
    }

    /** SQLite allows that on a connection that was opened read-only, but not under {@code query_only}. */
    @Override
    public boolean mayWriteTemporary(Compiled statement) throws SQLException {
        return mayWriteTemporary(statement.parsed);
    }

    public boolean mayWriteTemporary(ParsedSql parsed) throws SQLException {
        boolean isPossible = isOpenedReadOnly() && !pragmas.isQueryOnly() && temporary.areNeededBy(parsed);
        return isPossible && targetOf(parsed) == WriteProbe.Target.TEMPORARY;
    }

    private WriteProbe.Target targetOf(ParsedSql write) throws SQLException {
        return run(reading(new WriteProbe(write.text()), temporary.areNeededBy(write), /* locks= */ false));
    }

    @Override
    public void beginCall(Object statement, boolean readsResult) {
        super.beginCall(statement, readsResult);
        touch();
    }

    @Override
    public void setClientInfo(String name, @Nullable String value) {
        if (name.equals(MemberDatabase.KEEP_LOCK)) {
            releaseMigrationLock();
            migration = Boolean.parseBoolean(value) ? new MigrationLock() : null;
        }
    }

    private void releaseMigrationLock() {
        if (migration != null) {
            database.transactions.release(migration);
        }
    }

    @Override
    public boolean isValid(int timeoutSeconds) {
        return database.isValid() && !temporary.areLost();
    }

    @Override
    public void close() {
        files.close();
        temporary.close();
        releaseMigrationLock();
        onClose.run();
    }
}
