package dev.pando.jdbc.internal.connection;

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
import java.sql.Types;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs the statements of one connection, each in its {@link Transaction}. The JDBC layer of {@code pando-sqlite} calls
 * it, one thread at a time.
 *
 * <p>A statement may run on a snapshot or on a draft, and a prepared one outlives both. What the application prepares is
 * therefore only a stand-in, on an empty database of the connection's own.
 */
final class DriverBackend implements Backend {
    /** The pragmas that read a setting of this connection, which no snapshot has. */
    private static final Pattern OWN_SETTING =
            Pattern.compile("(?i)PRAGMA\\s+(?:\\w+\\.)?(foreign_keys|recursive_triggers|legacy_alter_table)\\s*;?");

    private final Database database;
    private final ConnectionOptions options;
    private final Runnable onClose;

    private boolean hasForeignKeys;
    private int settings;
    private long lastRowId;
    private long changedRows;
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
            if (!isReadOnly) {
                current.lockForReads();
            }
            return work.run(current);
        }
        Transaction alone = newTransaction();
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
        ParsedSql parsed = SqlClassifier.classify(sql);
        boolean isQuery = parsed.kind() == ParsedSql.Kind.SELECT || parsed.kind() == ParsedSql.Kind.REPORT;
        if (!isQuery && !parsed.isWrite()) {
            return pool.take(sql);
        }
        Optional<Compiled.Shape> known = run(current -> Optional.ofNullable(current.tryToDescribe(parsed.text())));
        // This member may lag behind, so only a real read proves an error.
        Compiled.Shape shape =
                known.isPresent() ? known.get() : run(current -> current.read(Step.describing(parsed.text())));
        return Compiled.standIn(pool, parsed, shape);
    }

    @Override
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    public Opened open(Compiled statement, List<@Nullable Object> values, long maxRows) throws SQLException {
        return run(current -> current.open(OwnTables.hideIn(statement.parsed.text()), values, maxRows));
    }

    @Override
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    public @Nullable Rows report(Compiled statement, List<@Nullable Object> values) throws SQLException {
        Matcher pragma = OWN_SETTING.matcher(statement.parsed.text());
        if (pragma.matches()) {
            String name = pragma.group(1).toLowerCase(Locale.ROOT);
            boolean isOn = name.equals("foreign_keys")
                    ? hasForeignKeys
                    : Setting.valueOf(name.toUpperCase(Locale.ROOT)).isOnIn(settings);
            Rows.Column column = new Rows.Column(name, "", Types.INTEGER, "INTEGER");
            return new Rows(List.of(column), List.of(Collections.<@Nullable Object>singletonList(isOn ? 1L : 0L)));
        }
        return run(current -> current.read(Step.reading(statement.parsed.text(), values, 0)))
                .rows();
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
            written = run(current -> current.write(step));
        } catch (SQLException e) {
            if (statement.parsed.isDml()) {
                changedRows = 0;
            }
            if (demandsRollback.get()) {
                rollBack.run();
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
            kept = Boolean.parseBoolean(value) ? database.lock.new Claim() : null;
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
