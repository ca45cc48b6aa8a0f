package dev.pando.jdbc.internal.server;

import dev.pando.jdbc.internal.connection.DriverBackend;
import dev.pando.jdbc.internal.connection.DriverEnvironment;
import dev.pando.jdbc.internal.connection.Errors;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.server.ServedResults.Response;
import dev.pando.jdbc.internal.wire.ErrorCodec;
import dev.pando.jdbc.internal.wire.Fields;
import dev.pando.jdbc.internal.wire.MetadataCalls;
import dev.pando.jdbc.internal.wire.Operation;
import dev.pando.jdbc.internal.wire.SessionChannel;
import dev.pando.jdbc.internal.wire.ValueReader;
import dev.pando.jdbc.internal.wire.ValueWriter;
import dev.pando.jdbc.internal.wire.WriteOutcome;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of a client's connection on a {@link DriverBackend}, as the JDBC layer does for a connection of
 * this process. It reads a whole request before it runs any of it, so a slow client holds up no other connection. Runs on
 * the session's thread.
 *
 * <p>An {@link IOException} means that the client has violated the protocol or has gone, and ends the session.
 */
final class ServedConnection {
    private static final List<Setting> SETTINGS = List.of(Setting.values());

    final DriverBackend backend;

    private final SessionAccess access;
    private final @Nullable String shellUser;
    private final ValueReader in;
    private final ValueWriter out;
    private final ServedTransaction transaction;
    private final ServedResults results;
    private final ParsedStatements statements = new ParsedStatements();

    /** The commits that the client's process has seen. */
    private long seenCommits;

    /** An operation whose fields have been read. */
    interface Request {
        Response run() throws IOException, SQLException;
    }

    ServedConnection(
            DriverBackend backend,
            SessionAccess access,
            @Nullable String shellUser,
            SessionMemory memory,
            ValueReader in,
            ValueWriter out,
            SessionChannel channel,
            DriverEnvironment environment) {
        this.backend = backend;
        this.access = access;
        this.shellUser = shellUser;
        this.in = in;
        this.out = out;
        this.transaction = new ServedTransaction(backend, memory);
        this.results = new ServedResults(environment, backend.limits, memory, out, channel::hasCreditForBlock);
        backend.limits.onProgress(results::onProgress);
    }

    /** Called when the application is working, although it sends no request. */
    void touch() {
        backend.touch();
        results.touch();
    }

    void noteSeen(long commits) {
        seenCommits = commits;
    }

    /** Reads and applies a notice. A failure ends the session, because the client has already continued. */
    void apply(Operation notice) throws IOException, SQLException {
        switch (notice) {
            case BEGIN -> transaction.begin();
            case SAVEPOINT -> transaction.pushSavepoint();
            case ROLLBACK_TO -> transaction.rollBackTo(in.getInt());
            case RELEASE -> transaction.release(in.getInt());
            case SETTING -> transaction.set(in.constant(SETTINGS), in.flag());
            case FOREIGN_KEYS -> backend.wantForeignKeys(in.flag());
            case QUERY_ONLY -> backend.noteQueryOnly(in.flag());
            case READ_ONLY -> backend.hintReadOnly(in.flag());
            case TUNE -> tune(in.text(), in.text());
            case COUNTERS -> transaction.setCounters(Fields.counters(in));
            case CLOSE_RESULT -> results.close(in.getLong());
            case IGNORE_RESULT -> results.ignore(in.getLong());
            default -> throw new IOException(notice + " is out of place.");
        }
    }

    private void tune(String name, String value) throws IOException {
        try {
            backend.noteIgnored(ParsedSql.tuning(name, value));
        } catch (NumberFormatException e) {
            throw new IOException("A pragma has an invalid value.", e);
        }
    }

    /** Reads the fields of a request. */
    Request read(Operation operation) throws IOException {
        return switch (operation) {
            case VALIDATE -> () -> flag(backend.isValid(0));
            case COMPILE -> compile(in.text());
            case QUERY -> query(in.text(), Fields.parameters(in), in.getLong());
            case REPORT -> report(in.text(), Fields.parameters(in));
            case DESCRIBE -> describe(MetadataCalls.read(in));
            case WRITE -> write(in.text(), readEntries());
            case NEEDS_WRITE -> needsWrite(in.text());
            case WRITES_TEMPORARY -> writesTemporary(in.text());
            case OPTIMIZE -> optimize(in.getInt());
            case LOCK -> lock();
            case KEEP_LOCK -> keepLock(in.flag());
            case COMMIT -> commit();
            case ROLLBACK -> rollBack(in.flag());
            case FETCH -> fetch(in.getLong());
            default -> throw new IOException(operation + " is out of place.");
        };
    }

    private List<List<@Nullable Object>> readEntries() throws IOException {
        List<List<@Nullable Object>> entries = new ArrayList<>();
        boolean hasEntry = true;
        while (hasEntry) {
            if (entries.size() == Operation.MAX_ENTRIES) {
                throw new IOException("A write has over " + Operation.MAX_ENTRIES + " entries.");
            }
            entries.add(Fields.parameters(in));
            hasEntry = in.flag();
        }
        return entries;
    }

    private Response flag(boolean value) {
        return () -> out.putFlag(value);
    }

    private static boolean isQuery(ParsedSql parsed) {
        return parsed.kind() == ParsedSql.Kind.SELECT || parsed.kind() == ParsedSql.Kind.REPORT;
    }

    private Request compile(String sql) {
        return () -> {
            ParsedSql parsed = statements.parse(sql, statement -> isQuery(statement) || statement.isWrite());
            backend.catchUpWith(seenCommits);
            Compiled.Shape shape = backend.shapeOf(sql, parsed);
            return () -> {
                out.putInt(shape.parameters());
                Fields.putColumns(shape.columns(), out);
            };
        };
    }

    private Request query(String sql, List<@Nullable Object> values, long maxRows) throws IOException {
        if (maxRows < 0) {
            throw new IOException("A limit on rows is negative.");
        }
        return () -> {
            ParsedSql parsed = statements.parse(sql, statement -> statement.kind() == ParsedSql.Kind.SELECT);
            beforeRead();
            Backend.Opened opened = backend.open(parsed, values, maxRows);
            return results.of(opened, maxRows, backend.ifResultIsIgnored());
        };
    }

    private Request report(String sql, List<@Nullable Object> values) {
        return () -> {
            ParsedSql parsed = statements.parse(sql, statement -> statement.kind() == ParsedSql.Kind.REPORT);
            beforeRead();
            Rows rows = backend.report(parsed, values);
            Response ofRows = results.of(rows, backend.ifResultIsIgnored());
            return () -> {
                out.putInt(backend.busyTimeoutMs());
                ofRows.write();
            };
        };
    }

    private Request describe(Backend.MetadataCall call) {
        return () -> {
            beforeRead();
            try {
                return results.of(backend.describe(call), () -> {});
            } catch (RuntimeException e) { // sqlite-jdbc checks few arguments
                throw new SQLException(
                        call.method().getName() + " has failed: " + Objects.requireNonNullElse(e.getCause(), e),
                        "HY024");
            }
        };
    }

    private void beforeRead() throws SQLException {
        transaction.beforeStatements(1);
        backend.catchUpWith(seenCommits);
    }

    private Request write(String sql, List<List<@Nullable Object>> entries) {
        return () -> {
            transaction.requireWritable();
            ParsedSql parsed = statements.parse(sql, ParsedSql::isWrite);
            transaction.beforeStatements(entries.size());
            if (!access.mayWrite() && !backend.needsWriteAccess(parsed)) { // as with CREATE TABLE IF NOT EXISTS
                return responseOf(List.of(new WriteOutcome(backend.counters(), 0, null, false)), /* rows= */ null);
            }
            access.requireWrite(parsed.text(), shellUser);
            return runEntries(parsed, entries);
        };
    }

    /** Stops at the first entry that fails or returns rows. */
    private Response runEntries(ParsedSql parsed, List<List<@Nullable Object>> entries) {
        List<WriteOutcome> outcomes = new ArrayList<>();
        AtomicBoolean hasRolledBack = new AtomicBoolean();
        Runnable rollBack = () -> {
            hasRolledBack.set(true);
            transaction.restart();
        };
        Rows rows = null;
        try {
            for (int i = 0; i < entries.size() && rows == null; i++) {
                Backend.Result result = backend.write(parsed, entries.get(i), rollBack);
                outcomes.add(new WriteOutcome(backend.counters(), result.totalChanges(), null, false));
                rows = result.rows();
                transaction.afterWrite();
            }
        } catch (SQLException e) {
            outcomes.add(
                    new WriteOutcome(backend.counters(), 0, Errors.forClient(e, backend.limits), hasRolledBack.get()));
        }
        return responseOf(outcomes, rows);
    }

    private Response responseOf(List<WriteOutcome> outcomes, @Nullable Rows rows) {
        Response ofRows = results.of(rows, () -> {});
        return () -> {
            out.putInt(outcomes.size());
            for (WriteOutcome outcome : outcomes) {
                outcome.writeTo(out);
            }
            ofRows.write();
        };
    }

    private Request needsWrite(String sql) {
        return () -> flag(backend.needsWriteAccess(parseProbed(sql)));
    }

    private Request writesTemporary(String sql) {
        return () -> flag(backend.mayWriteTemporary(parseProbed(sql)));
    }

    private ParsedSql parseProbed(String sql) throws SQLException {
        transaction.beforeStatements(1);
        return statements.parse(sql, ParsedSql::isWrite);
    }

    /** As on a read-only connection, this does nothing for a caller that may not write. */
    private Request optimize(int mask) {
        return () -> {
            transaction.requireWritable();
            if (access.mayWrite()) {
                transaction.beforeStatements(1);
                access.requireWrite("PRAGMA optimize", shellUser);
                backend.optimize(mask);
            }
            return Response.EMPTY;
        };
    }

    private Request lock() {
        return () -> {
            transaction.requireOpen();
            backend.lockForWriting();
            return Response.EMPTY;
        };
    }

    /** A migration tool also asks for the lock when it only reports, so a caller that may not write is not rejected. */
    private Request keepLock(boolean isOn) {
        return () -> {
            backend.setClientInfo(MemberDatabase.KEEP_LOCK, Boolean.toString(isOn && access.mayWrite()));
            return Response.EMPTY;
        };
    }

    private Request commit() {
        return () -> {
            transaction.requireOpen();
            SQLException violation = transaction.commit();
            return () -> ErrorCodec.putOptional(violation, out);
        };
    }

    private Request rollBack(boolean isByApplication) {
        return () -> {
            if (isByApplication) {
                transaction.rollBack();
            } else {
                transaction.discard();
            }
            return Response.EMPTY;
        };
    }

    private Request fetch(long result) {
        return () -> results.fetch(result);
    }

    /** Frees the lock, the snapshots and the memory of the connection. */
    void close() {
        try {
            results.closeAll();
        } finally {
            try {
                transaction.discard();
            } finally {
                backend.close();
            }
        }
    }
}
