package dev.pando.jdbc.internal.client;

import dev.pando.jdbc.internal.client.ClientSession.Request;
import dev.pando.jdbc.internal.client.ClientSession.Response;
import dev.pando.jdbc.internal.client.ClientSession.Risk;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.jdbc.internal.connection.Errors;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.connection.StandInBackend;
import dev.pando.jdbc.internal.wire.Fields;
import dev.pando.jdbc.internal.wire.MetadataCalls;
import dev.pando.jdbc.internal.wire.Operation;
import dev.pando.jdbc.internal.wire.ValueReader;
import dev.pando.jdbc.internal.wire.WriteOutcome;
import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.jdbc.Cursor;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import java.io.IOException;
import java.lang.ref.Reference;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Passes the calls of the JDBC layer to a session on a member, which makes them on its own backend. A client's connection
 * therefore has the same rules and errors as the member's. One thread uses it at a time.
 */
public final class RemoteBackend extends StandInBackend {
    public static final String NO_COPY = "A client cannot copy the database, because the file would be on the member's"
            + " host. Run pando export-sqlite instead.";

    /** A request takes no further entries of a batch once it has this size. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final MemberLinks links;
    private final ClientSession session;
    private final RemoteTransaction transaction;
    private final TrackingConnection standIns;
    private final StatementPool pool;

    /** Also runs if the application drops the connection, which would otherwise keep a thread on the member. */
    private final Runnable endSession;

    private Counters counters = new Counters(0, 0, 0);

    /** The entries of the running batch after the current one. */
    private List<List<@Nullable Object>> laterEntries = List.of();

    /** What the member has reported for the next entries of that batch. */
    private final Queue<WriteOutcome> outcomes = new ArrayDeque<>();

    /** The result of the latest statement; null if it has none. */
    private @Nullable RemoteRows latestRows;

    /** Whether the open transaction has changed the schema, so that a rollback changes it again. */
    private boolean hasDefined;

    /** Ends what {@link MemberLinks#beginMigration} has begun. */
    private Runnable endMigration = () -> {};

    private RemoteBackend(MemberLinks links, ClientSession session, ConnectionOptions options) throws SQLException {
        super(options, session.limits);
        this.links = links;
        this.session = session;
        this.transaction = new RemoteTransaction(session);
        this.standIns = openEmptyDatabase(options.sql().with(session.dates()));
        this.pool = poolOn(standIns);
        this.endSession = links.environment.cleanupOf(this, () -> end(session, links));
    }

    /** @param shellUser see {@link dev.pando.jdbc.internal.member.RemoteDatabase} */
    public static Connection connect(MemberLinks links, ConnectionOptions options, @Nullable String shellUser)
            throws SQLException {
        links.retain();
        Runnable undo = links::release;
        try {
            ClientSession session = new MemberSearch(links, options, shellUser).run();
            undo = () -> end(session, links);
            if (shellUser == null) { // the shell converts no dates
                requireZoneOf(session.dates());
            }
            RemoteBackend backend = new RemoteBackend(links, session, options);
            undo = backend::close;
            return Connections.openAlone(backend, backend.pool);
        } catch (SQLException | RuntimeException | Error e) {
            undo.run();
            throw e;
        }
    }

    private static void end(ClientSession session, MemberLinks links) {
        try {
            session.close();
        } finally {
            links.release();
        }
    }

    /** sqlite-jdbc converts between dates and text only in the JVM's own time zone. */
    private static void requireZoneOf(DateSettings dates) throws SQLException {
        if (!dates.zone().isEmpty() && !TimeZone.getTimeZone(dates.zone()).hasSameRules(TimeZone.getDefault())) {
            throw new SQLNonTransientConnectionException(
                    "The cluster stores dates as text in the time zone " + dates.zone() + ", but this process is in "
                            + TimeZone.getDefault().getID() + ". Start it with -Duser.timezone=" + dates.zone() + ".",
                    "08001");
        }
    }

    private <T extends @Nullable Object> T call(Operation operation, Risk risk, Request fields, Response<T> response)
            throws SQLException {
        requireNoHandler();
        transaction.start();
        try {
            return session.call(operation, risk, fields, response);
        } catch (SQLException e) {
            forgetShapesAfter(e);
            throw e;
        } finally {
            commitsInCall = session.commitsInCall();
            Reference.reachabilityFence(this);
        }
    }

    private <T extends @Nullable Object> T call(Operation operation, Request fields, Response<T> response)
            throws SQLException {
        return call(operation, Risk.NONE, fields, response);
    }

    // Statements

    /** Needs no round trip for a statement that this connection has prepared before. */
    @Override
    public Compiled compile(StatementPool statements, String sql) throws SQLException {
        Compiled remembered = statements.takeRemembered(sql);
        return remembered != null ? remembered : compileAgain(statements, sql);
    }

    @Override
    public Compiled compileAgain(StatementPool statements, String sql) throws SQLException {
        return super.compile(statements, sql);
    }

    @Override
    public Compiled.Shape shapeOf(String sql, ParsedSql parsed) throws SQLException {
        if (parsed.kind() == ParsedSql.Kind.COPY) {
            throw new SQLException(NO_COPY, "0A000");
        }
        return call(
                Operation.COMPILE, out -> out.putText(sql), in -> new Compiled.Shape(in.getInt(), Fields.columns(in)));
    }

    /** Such an error may come from another connection's change of the schema. */
    private void forgetShapesAfter(SQLException error) {
        if (error.getErrorCode() == Codes.SQLITE_ERROR) {
            pool.clear();
        }
    }

    @Override
    public void beforeStatement() {
        latestRows = null;
    }

    @Override
    public Opened open(Compiled statement, List<@Nullable Object> values, long maxRows) throws SQLException {
        Request fields = out -> {
            out.putText(statement.key);
            out.putRow(values);
            out.putLong(maxRows);
        };
        RemoteRows rows = call(Operation.QUERY, fields, this::readRows);
        latestRows = rows;
        return new Opened(Cursor.of(rows, pool), /* rows= */ null);
    }

    @Override
    public @Nullable Rows report(Compiled statement, List<@Nullable Object> values) throws SQLException {
        Request fields = out -> {
            out.putText(statement.key);
            out.putRow(values);
        };
        latestRows = this.<@Nullable RemoteRows>call(Operation.REPORT, fields, in -> {
            int busyTimeoutMs = in.getInt();
            if (statement.parsed.pragmaName().equals(ConnectionOptions.BUSY_TIMEOUT)) {
                setBusyTimeoutMs(busyTimeoutMs);
            }
            return RemoteRows.read(session, in, Risk.NONE);
        });
        return latestRows == null ? null : latestRows.asRows();
    }

    @Override
    public Rows describe(MetadataCall metadata) throws SQLException {
        return call(Operation.DESCRIBE, out -> MetadataCalls.put(metadata, out), this::readRows)
                .asRows();
    }

    /** Reads the result of an operation that always has one. */
    private RemoteRows readRows(ValueReader in) throws IOException {
        return Objects.requireNonNull(RemoteRows.read(session, in, Risk.NONE));
    }

    @Override
    public Runnable ifResultIsIgnored() {
        RemoteRows rows = latestRows;
        return () -> {
            if (rows != null && transaction.isOnMember()) {
                session.notice(Operation.IGNORE_RESULT, out -> out.putLong(rows.number));
                session.flush();
            }
        };
    }

    @Override
    public void expectEntries(List<List<@Nullable Object>> later) {
        laterEntries = later;
    }

    @Override
    public Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        RemoteRows rows = outcomes.isEmpty() ? sendWrite(statement, values) : null;
        WriteOutcome outcome = outcomes.remove();
        counters = outcome.counters();
        SQLException error = outcome.error();
        if (error == null) {
            return new Result(rows == null ? null : rows.asRows(), outcome.totalChanges());
        }
        forgetShapesAfter(error);
        if (outcome.hasRolledBack()) {
            transaction.followRollback(rollBack);
        }
        throw session.ofMember(error);
    }

    /** In a transaction, the request also takes the next entries of a batch, so that each needs no round trip. */
    private @Nullable RemoteRows sendWrite(Compiled statement, List<@Nullable Object> values) throws SQLException {
        if (links.isMigratingElsewhere(session.link)) {
            throw Errors.conflict("This thread runs a migration, whose write lock is lost or is on another member. Run"
                    + " the migration again.");
        }
        Risk risk = transaction.startWrite();
        if (statement.parsed.kind() == ParsedSql.Kind.DEFINITION) {
            hasDefined = transaction.isOpen();
            pool.clear();
        }
        boolean takesEntries = transaction.isOpen() && !statement.hasColumns();
        List<List<@Nullable Object>> later = takesEntries ? laterEntries : List.of();
        Request fields = out -> {
            long endPosition = out.position() + MAX_BATCH_BYTES;
            out.putText(statement.key);
            out.putRow(values);
            int count = Math.min(later.size(), Operation.MAX_ENTRIES - 1);
            for (int i = 0; i < count && out.position() < endPosition; i++) {
                out.putFlag(true);
                out.putRow(later.get(i));
            }
            out.putFlag(false);
        };
        return this.<@Nullable RemoteRows>call(Operation.WRITE, risk, fields, in -> {
            for (int left = in.count(Operation.MAX_ENTRIES); left > 0; left--) {
                outcomes.add(WriteOutcome.read(in));
            }
            return RemoteRows.read(session, in, risk);
        });
    }

    @Override
    public boolean needsWriteAccess(Compiled statement) throws SQLException {
        return call(Operation.NEEDS_WRITE, out -> out.putText(statement.key), ValueReader::flag);
    }

    @Override
    public boolean mayWriteTemporary(Compiled statement) throws SQLException {
        return call(Operation.WRITES_TEMPORARY, out -> out.putText(statement.key), ValueReader::flag);
    }

    @Override
    public void optimize(int mask) throws SQLException {
        boolean _ = call(Operation.OPTIMIZE, transaction.startWrite(), out -> out.putInt(mask), _ -> true);
    }

    @Override
    public long changedRows() {
        return counters.changedRows();
    }

    @Override
    public long lastRowId() {
        return counters.lastRowId();
    }

    @Override
    public Counters counters() {
        return counters;
    }

    @Override
    public void setCounters(Counters changed) {
        counters = changed;
        session.notice(Operation.COUNTERS, out -> Fields.putCounters(changed, out));
    }

    // Transactions

    @Override
    public void transactionBegun() {
        transaction.begin();
    }

    @Override
    public void lockForWriting() throws SQLException {
        boolean _ = call(Operation.LOCK, Request.EMPTY, _ -> true);
    }

    @Override
    public void pushSavepoint() {
        transaction.pushSavepoint();
    }

    @Override
    public void rollBackTo(int depth) {
        if (hasDefined) {
            pool.clear();
        }
        transaction.rollBackTo(depth);
    }

    @Override
    public void release(int depth) {
        transaction.release(depth);
    }

    @Override
    public @Nullable SQLException checkAndCommit() throws SQLException {
        try {
            return transaction.commit();
        } finally {
            commitsInCall = session.commitsInCall();
            Reference.reachabilityFence(this);
        }
    }

    /** Only a transaction without writes ends here, so it violates no constraint. */
    @Override
    public void commit() throws SQLException {
        SQLException _ = checkAndCommit();
    }

    @Override
    public void beforeRollback() throws SQLException {
        transaction.rollBack();
    }

    @Override
    public void transactionEnded() {
        hasDefined = false;
        transaction.end();
    }

    // The connection

    @Override
    public void beginCall(Object statement, boolean readsResult) {
        super.beginCall(statement, readsResult);
        session.beginCall();
        laterEntries = List.of();
        outcomes.clear();
        if (transaction.isOnMember()) {
            session.touch();
        }
    }

    @Override
    public void set(Setting setting, boolean isOn) {
        transaction.start();
        session.notice(Operation.SETTING, out -> {
            out.putConstant(setting);
            out.putFlag(isOn);
        });
    }

    @Override
    public void wantForeignKeys(boolean isOn) {
        session.notice(Operation.FOREIGN_KEYS, out -> out.putFlag(isOn));
    }

    @Override
    public void noteQueryOnly(boolean isOn) {
        session.notice(Operation.QUERY_ONLY, out -> out.putFlag(isOn));
    }

    @Override
    public void hintReadOnly(boolean hint) {
        super.hintReadOnly(hint);
        session.notice(Operation.READ_ONLY, out -> out.putFlag(hint));
    }

    @Override
    public void noteIgnored(ParsedSql statement) {
        if (!statement.argument().isEmpty()) {
            session.notice(Operation.TUNE, out -> {
                out.putText(statement.pragmaName());
                out.putText(statement.argument());
            });
        }
    }

    @Override
    public void setClientInfo(String name, @Nullable String value) {
        if (!name.equals(MemberDatabase.KEEP_LOCK)) {
            return;
        }
        boolean isOn = Boolean.parseBoolean(value);
        endMigration.run();
        endMigration = isOn ? links.beginMigration(session.link) : () -> {};
        session.callUnlessEnded(Operation.KEEP_LOCK, out -> out.putFlag(isOn));
    }

    @Override
    public boolean isValid(int timeoutSeconds) {
        int networkTimeoutMs = networkTimeoutMs();
        int timeoutMs = Math.clamp(TimeUnit.SECONDS.toMillis(timeoutSeconds), 0, Integer.MAX_VALUE);
        if (timeoutMs > 0 && (networkTimeoutMs == 0 || timeoutMs < networkTimeoutMs)) {
            setNetworkTimeoutMs(timeoutMs);
        }
        try {
            return session.call(Operation.VALIDATE, Risk.NONE, Request.EMPTY, ValueReader::flag);
        } catch (SQLException e) {
            return false;
        } finally {
            setNetworkTimeoutMs(networkTimeoutMs);
        }
    }

    @Override
    public void close() {
        endMigration.run();
        Link.closeQuietly(standIns);
        endSession.run();
    }
}
