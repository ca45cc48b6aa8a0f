package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.HandlerScope;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Runs the statements of one connection, each in its {@link Transaction}. The JDBC layer of {@code pando-sqlite} calls
 * it, one thread at a time.
 *
 * <p>A statement may run on a snapshot or on a draft, and a prepared one outlives both. What the application prepares is
 * therefore only a stand-in, on an empty database of the connection's own.
 */
final class DriverBackend implements Backend {
    /** The pragmas that read a setting of this connection, which no snapshot has. */
    private static final Pattern OWN_SETTING = Pattern.compile(
            "(?i)PRAGMA\\s+(?:\\w+\\.)?(foreign_keys|recursive_triggers|legacy_alter_table|query_only|busy_timeout)\\s*;?");

    /** A query that reads no table and calls no function, such as {@code SELECT 1}. */
    private static final Pattern CONSTANT =
            Pattern.compile("(?i)(SELECT|VALUES)\\s*\\(?\\s*(\\d+|'\\w*')\\s*\\)?(\\s+AS\\s+\\w+)?\\s*;?");

    private final Database database;
    private final ConnectionOptions options;
    private final Runnable onClose;

    private boolean hasForeignKeys;
    private int settings;
    private long lastRowId;
    private long changedRows;
    private boolean isQueryOnly;

    /** How long a statement without a timeout of its own waits for the write lock. */
    private Duration busyTimeout;

    /** How long the latest statement waits for it. */
    private Duration lockTimeout;

    private boolean isReadOnly;
    private boolean isInTransaction;

    /** Null until a statement needs it, and always in auto-commit mode. */
    private @Nullable Transaction transaction;

    /** The transaction of the latest statement, which another thread may cancel. */
    private volatile @Nullable Transaction running;

    /** The claim of all transactions while {@link Database#KEEP_LOCK} is set; otherwise null. */
    private LockQueue.@Nullable Claim kept;

    private volatile boolean isCancelled;

    DriverBackend(Database database, ConnectionOptions options, Runnable onClose) {
        this.database = database;
        this.options = options;
        this.onClose = onClose;
        this.hasForeignKeys = options.hasForeignKeys();
        this.settings = options.settings();
        this.busyTimeout = options.busyTimeout();
        this.lockTimeout = busyTimeout;
    }

    private interface Work<T extends @Nullable Object> {
        T run(Transaction current) throws SQLException;
    }

    private Transaction newTransaction() {
        Recording.State start = new Recording.State(hasForeignKeys, settings, lastRowId, changedRows);
        Transaction created = new Transaction(database, options, start, () -> isCancelled, kept);
        running = created;
        return created;
    }

    private Transaction openTransaction() {
        if (transaction == null) {
            transaction = newTransaction();
        }
        return transaction;
    }

    /** Runs work in the open transaction, or else in one of its own. */
    private <T extends @Nullable Object> T run(Work<T> work) throws SQLException {
        if (HandlerScope.isInHandler()) {
            throw new SQLException(
                    "A handler cannot use a connection of the driver, which would wait for that handler. Use the"
                            + " connection that the handler receives, or Sqlite.dataSource().",
                    "55006");
        }
        isCancelled = false;
        if (isInTransaction) {
            Transaction current = openTransaction();
            current.setLockTimeout(lockTimeout);
            if (!isReadOnly) {
                current.lockForReads();
            }
            return work.run(current);
        }
        return runAlone(work);
    }

    private <T extends @Nullable Object> T runAlone(Work<T> work) throws SQLException {
        Transaction alone = newTransaction();
        alone.setLockTimeout(lockTimeout);
        try {
            T result = work.run(alone);
            alone.commit();
            return result;
        } finally {
            alone.end();
            running = null;
        }
    }

    @Override
    public List<String> split(String script) {
        return SqlClassifier.split(script);
    }

    /** Only the connection's own database is read through this method. */
    @Override
    public <T> T read(Call<T> call) throws SQLException {
        return call.run();
    }

    @Override
    public Compiled compile(StatementPool pool, String sql) throws SQLException {
        ParsedSql parsed = pool.parse(sql);
        boolean isQuery = parsed.kind() == ParsedSql.Kind.SELECT || parsed.kind() == ParsedSql.Kind.REPORT;
        if (!isQuery && !parsed.isWrite()) {
            return pool.take(sql);
        }
        Optional<Compiled.Shape> known = run(current -> Optional.ofNullable(current.tryToDescribe(parsed.text())));
        return pool.takeStandIn(sql, parsed, known.isPresent() ? known.get() : describeLatest(parsed));
    }

    /** This member may lag behind, so only a real read proves an error. A write needs that whatever the consistency. */
    private Compiled.Shape describeLatest(ParsedSql statement) throws SQLException {
        if (statement.isWrite() && options.consistency() == Consistency.LOCAL) {
            database.barrier(Consistency.LINEARIZABLE, options.busyTimeout());
        }
        return run(current -> current.read(Step.describing(statement.text())));
    }

    @Override
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    public Opened open(Compiled statement, List<@Nullable Object> values, long maxRows) throws SQLException {
        String sql = OwnTables.hideIn(statement.parsed.text());
        Work<Opened> query = current -> current.open(sql, values, maxRows);
        // A pool tests its idle connections with such a query, and never ends that transaction.
        return isInTransaction && !isStarted() && CONSTANT.matcher(sql).matches() ? runAlone(query) : run(query);
    }

    private boolean isStarted() {
        return transaction != null && transaction.isStarted();
    }

    @Override
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    public @Nullable Rows report(Compiled statement, List<@Nullable Object> values) throws SQLException {
        Matcher pragma = OWN_SETTING.matcher(statement.parsed.text());
        if (pragma.matches()) {
            String name = pragma.group(1).toLowerCase(Locale.ROOT);
            Rows.Column column = Rows.Column.ofInteger(name.equals("busy_timeout") ? "timeout" : name);
            return new Rows(List.of(column), List.of(Collections.<@Nullable Object>singletonList(valueOf(name))));
        }
        return run(current -> current.read(Step.reading(statement.parsed.text(), values, 0)))
                .rows();
    }

    private long valueOf(String pragma) {
        return switch (pragma) {
            case "busy_timeout" -> busyTimeout.toMillis();
            case "query_only" -> isQueryOnly ? 1 : 0;
            case "foreign_keys" -> hasForeignKeys ? 1 : 0;
            default -> Setting.valueOf(pragma.toUpperCase(Locale.ROOT)).isOnIn(settings) ? 1 : 0;
        };
    }

    @Override
    public void beforeStatement(ParsedSql statement, int timeoutSeconds) throws SQLException {
        if (isQueryOnly && statement.isWrite()) {
            throw new SQLException("attempt to write a readonly database", "25006", Codes.SQLITE_READONLY);
        }
        String argument = statement.argument();
        if (statement.kind() == ParsedSql.Kind.IGNORED && argument.startsWith("QUERY_ONLY=")) {
            isQueryOnly = argument.endsWith("1");
        } else if (statement.kind() == ParsedSql.Kind.REPORT && argument.matches("BUSY_TIMEOUT=\\d{1,9}")) {
            busyTimeout = Duration.ofMillis(Long.parseLong(argument.split("=", 2)[1]));
        }
        lockTimeout = timeoutSeconds == 0 ? busyTimeout : Duration.ofSeconds(timeoutSeconds);
    }

    @Override
    public void lockForWriting() throws SQLException {
        run(current -> {
            current.lock();
            return true;
        });
    }

    @Override
    public Rows describe(MetadataCall call) throws SQLException {
        return OwnTables.hideInMetadata(
                run(current -> current.read((pool, backend) -> backend.read(() -> pool.describe(call)))));
    }

    @Override
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    public Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        AtomicBoolean demandsRollback = new AtomicBoolean();
        Step<Step.Written> step = Step.writing(statement.parsed.text(), values, () -> demandsRollback.set(true));
        Step.Written written;
        try {
            written = run(current -> isInTransaction ? current.write(step) : current.writeAlone(step));
        } catch (SQLException e) {
            if (statement.parsed.isDml()) {
                changedRows = 0;
            }
            if (demandsRollback.get()) {
                try {
                    beforeRollback();
                } finally {
                    rollBack.run();
                }
            }
            throw e;
        }
        changedRows = written.changedRows();
        lastRowId = written.lastRowId();
        return written.result();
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
    public long lastRowId() {
        return lastRowId;
    }

    @Override
    public void set(Setting setting, boolean isOn) {
        if (isInTransaction) {
            openTransaction().defer(backend -> backend.set(setting, isOn));
        }
        if (setting != Setting.DEFER_FOREIGN_KEYS) { // that one ends with its transaction
            settings = setting.switchedIn(settings, isOn);
        }
    }

    @Override
    public void wantForeignKeys(boolean isOn) {
        hasForeignKeys = isOn;
    }

    @Override
    public void pushSavepoint() {
        openTransaction().defer(Backend::pushSavepoint);
    }

    @Override
    public void rollBackTo(int depth) {
        openTransaction().defer(backend -> backend.rollBackTo(depth));
    }

    @Override
    public void release(int depth) {
        openTransaction().defer(backend -> backend.release(depth));
    }

    @Override
    public void checkDeferred() throws SQLException {
        isCancelled = false;
        openTransaction().checkDeferred();
    }

    @Override
    public void transactionBegun() {
        isInTransaction = true;
    }

    @Override
    public void commit() throws SQLException {
        isCancelled = false;
        if (transaction != null) {
            transaction.commit();
        }
    }

    @Override
    public void beforeRollback() throws SQLException {
        if (transaction != null) {
            transaction.confirmReads();
        }
    }

    @Override
    public void transactionEnded() {
        Transaction ended = transaction;
        transaction = null;
        running = null;
        isInTransaction = false;
        if (ended != null) {
            ended.end();
        }
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    /** A transaction with this hint reads without the lock. As on plain SQLite, it may still write. */
    @Override
    public void hintReadOnly(boolean hint) {
        isReadOnly = hint;
    }

    @Override
    public void noteCall() {
        if (transaction != null) {
            transaction.noteActivity();
        }
    }

    @Override
    public void setClientInfo(String name, @Nullable String value) {
        if (name.equals(Database.KEEP_LOCK)) {
            releaseKept();
            kept = Boolean.parseBoolean(value) ? database.queue.new Claim(/* isLasting= */ true) : null;
        }
    }

    private void releaseKept() {
        if (kept != null) {
            kept.release();
        }
    }

    @Override
    public boolean isValid() {
        return database.canServe();
    }

    @Override
    public void cancel() {
        isCancelled = true;
        Transaction current = running;
        if (current != null) {
            current.cancelWait();
        }
    }

    @Override
    public void close() {
        releaseKept();
        onClose.run();
    }

    @Override
    public String url() {
        return options.url();
    }

    @Override
    public SQLException translate(SQLException error) {
        return Errors.translate(error);
    }
}
