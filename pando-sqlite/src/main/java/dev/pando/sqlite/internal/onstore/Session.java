package dev.pando.sqlite.internal.onstore;

import dev.pando.CommandRejectedException;
import dev.pando.service.Store;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.query.Reader;
import dev.pando.sqlite.internal.sql.Control;
import dev.pando.sqlite.internal.sql.SqlRules;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.core.Codes;

/**
 * One use of a connection by an {@code onStore} handler. The session sees each error before the handler does, so a
 * library that wraps the error, or a handler that catches it, cannot change what the error means. Runs on the handler's
 * thread.
 */
public final class Session {
    private static final int MAX_CAUSES = 32;

    /** Replaces a statement that the {@link NestedTransaction} handles. It has no effect and no result. */
    private static final String NO_EFFECT = "DROP TABLE IF EXISTS main.pando_nothing";

    private static final String NOT_ALONE =
            "Pando runs a handler in a transaction, so BEGIN, COMMIT and ROLLBACK cannot"
                    + " be part of a batch or a script. Run each in a call of its own, without a name.";

    /** The driver names the failed statement of a batch only in its message. */
    private static final Pattern BATCH_ENTRY = Pattern.compile("batch entry (\\d+):");

    final NestedTransaction transaction;

    /** Stays empty except under {@link SqlRules#MIGRATION}. */
    final SqlChecksum migrationSql = new SqlChecksum();

    private final Edition edition;
    private final Link link;
    private final SqlRules rules;
    private final Set<AutoCloseable> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** The errors that reject the command if the handler throws them. Held weakly, since it may catch any number. */
    private final Set<Throwable> rejecting = Collections.newSetFromMap(new WeakHashMap<>(2));

    /** What has failed on only this member; null if nothing has. It replaces any outcome. */
    private @Nullable RuntimeException localFailure;

    /** Why the command is rejected even if the handler returns; null if it is not. */
    private @Nullable String rejection;

    /** Keeps statements prepared for later queries; null in a command. */
    private @Nullable StatementPool pool;

    private boolean isRolledBack;
    private boolean mayHaveChangedSchema;
    private volatile boolean isEnded;

    /** A step of the {@link #transaction}. */
    private interface Step {
        void run() throws SQLException;
    }

    /** @param restart undoes all of the handler's work, and lets it continue */
    Session(Link link, SqlRules rules, Edition edition, Runnable restart) {
        this.edition = edition;
        this.transaction = new NestedTransaction(link, restart);
        this.link = link;
        this.rules = rules;
    }

    /** Runs a query. Later queries share its transaction, so a savepoint encloses any that the query leaves behind. */
    public static <T> T runQuery(Reader reader, Store.Work<Connection, T> work) throws Exception {
        Session session = new Session(reader.link, SqlRules.QUERY, Edition.CURRENT, /* restart= */ () -> {});
        session.pool = reader.statements;
        reader.link.run("SAVEPOINT pando_query");
        try {
            return session.run(work);
        } finally {
            Link.closeQuietly(() -> reader.link.execute("RELEASE pando_query"));
        }
    }

    <T> T run(Store.Work<Connection, T> work) throws Exception {
        T result;
        try {
            result = work.run(Guard.of(link.connection, this));
            if (rejection == null) {
                runStep(transaction::requireClearOutcome);
            }
        } catch (Exception thrown) {
            throw localFailure == null ? explain(thrown) : localFailure;
        } finally {
            isEnded = true;
            open.forEach(Link::closeQuietly);
        }
        if (localFailure != null) {
            throw localFailure;
        }
        if (rejection != null) {
            throw new CommandRejectedException(rejection);
        }
        return result;
    }

    /** Turns an exception into a rejection if the data has caused it. The service sees the original as the cause. */
    private Exception explain(Exception thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (rejecting.contains(cause) && !(thrown instanceof CommandRejectedException)) {
                CommandRejectedException rejected = new CommandRejectedException(String.valueOf(cause.getMessage()));
                rejected.initCause(thrown);
                return rejected;
            }
            cause = cause.getCause();
        }
        return thrown;
    }

    /** Throws if the handler may no longer use the connection, for example because its transaction has ended. */
    void requireUsable() throws SQLException {
        if (isEnded) {
            throw new SQLException(Connections.HANDLER_RETURNED);
        }
        if (localFailure != null) {
            throw localFailure;
        }
        if (rejection != null) {
            throw forbidden(rejection);
        }
    }

    boolean isEnded() {
        return isEnded;
    }

    boolean isReadOnly() {
        return rules == SqlRules.QUERY;
    }

    /** Checks a handler's SQL, and returns the SQL for the driver. */
    String check(HandlerSql sql, boolean isBatched) throws SQLException {
        if (edition == Edition.CURRENT && sql.onlyBeginsOrEnds() && !isBatched) {
            return NO_EFFECT;
        }
        if (edition == Edition.CURRENT && sql.controls().stream().anyMatch(Control::beginsOrEnds)) {
            throw forbidden(NOT_ALONE);
        }
        for (List<String> statement : sql.statements()) {
            String objection = rules.objectionTo(statement);
            if (objection != null) {
                throw forbidden(objection);
            }
            mayHaveChangedSchema |= SqlRules.mayChangeSchema(statement);
        }
        if (rules == SqlRules.MIGRATION) {
            migrationSql.add(sql);
        }
        return sql.text();
    }

    boolean lendsStatements() {
        return pool != null;
    }

    /** @param checked what {@link #check} has returned for the SQL */
    BorrowedStatement borrow(String checked, List<HandlerSql> sql) throws SQLException {
        try {
            BorrowedStatement borrowed = new BorrowedStatement(Objects.requireNonNull(pool), checked);
            opened(borrowed);
            return borrowed;
        } catch (SQLException e) {
            throw failed(e, sql);
        }
    }

    /** Called before the driver runs checked SQL. */
    void beforeRunning(HandlerSql sql) throws SQLException {
        for (Control control : sql.controls()) {
            apply(control);
        }
        if (sql.mayWrite()) {
            transaction.markDirty();
        }
    }

    void apply(Control control) throws SQLException {
        if (edition == Edition.CURRENT) {
            runStep(() -> transaction.apply(control));
        } else if (control.beginsOrEnds()) {
            throw forbidden(SqlRules.OWN_TRANSACTION);
        }
    }

    void setAutoCommit(boolean isOn) throws SQLException {
        if (edition == Edition.CURRENT) {
            runStep(() -> transaction.setAutoCommit(isOn));
        } else if (isOn) {
            throw forbidden(SqlRules.OWN_TRANSACTION);
        }
    }

    boolean isAutoCommit() throws SQLException {
        requireUsable();
        boolean isOn = edition == Edition.CURRENT && !transaction.isOpen() && Libraries.needsAutoCommit();
        if (isOn) {
            transaction.savedMode.turnedOn();
        } else {
            transaction.savedMode.read(transaction.isOpen());
        }
        return isOn;
    }

    void abort() throws SQLException {
        requireUsable();
        if (edition == Edition.CURRENT) {
            apply(Control.ROLLBACK);
        }
    }

    /** Runs a step of the transaction. A failure rejects the command, because libraries ignore such errors. */
    private void runStep(Step step) throws SQLException {
        requireUsable();
        try {
            step.run();
        } catch (SQLException e) {
            reject(String.valueOf(e.getMessage()));
            rejecting.add(e);
            throw failed(e, List.of());
        } catch (RuntimeException e) {
            failLocally(e);
            throw e;
        }
    }

    /** Keeps work from being committed after the handler has tried to undo it. */
    void rollbackFailed() {
        if (edition == Edition.CURRENT) {
            reject("A rollback failed, so the whole command was undone. Roll back only to a savepoint that exists, and"
                    + " not in a batch or a script.");
        }
    }

    boolean mayHaveChangedSchema() {
        return mayHaveChangedSchema;
    }

    /** Returns the error for something that no handler may do. */
    SQLException forbidden(String reason) {
        SQLException error = new SQLException(reason);
        rejecting.add(error);
        return error;
    }

    /**
     * Notes an error of the driver, and returns the one for the handler.
     *
     * @param sql the SQL that the failed call had to compile
     */
    SQLException failed(SQLException error, List<HandlerSql> sql) {
        transaction.markFailed();
        SQLException original = error;
        boolean mayReject = true;
        if (error instanceof BatchUpdateException && error.getCause() instanceof SQLException ofEntry) {
            original = ofEntry;
            mayReject = edition == Edition.CURRENT;
        }
        if (isReadOnly() && original.getErrorCode() == SQLiteErrorCode.SQLITE_READONLY.code) {
            return forbidden(Backend.READ_ONLY);
        }
        Fault fault = Fault.of(original);
        // In the original edition, SQLITE_BUSY in a batch comes from an open RETURNING, on every member.
        boolean isCatchable = !mayReject && original.getErrorCode() == Codes.SQLITE_BUSY;
        if (fault.isOfMember() && !isCatchable) {
            failLocally(link.links.failure(original));
        } else if (fault == Fault.DATA && mayReject && hasRun(original, failedPart(error, sql))) {
            rejecting.add(error);
            rejecting.add(original); // a library may keep only this one
        }
        if (isRolledBack) {
            reject(String.valueOf(error.getMessage()));
        }
        return error;
    }

    /** Leaves out the other statements of a batch, which may not compile at this point. */
    private static List<HandlerSql> failedPart(SQLException error, List<HandlerSql> sql) {
        Matcher entry = BATCH_ENTRY.matcher(String.valueOf(error.getMessage()));
        if (!entry.lookingAt()) {
            return sql;
        }
        return sql.stream().skip(Long.parseLong(entry.group(1))).limit(1).toList();
    }

    /** Returns whether an error arose in SQL that was running. Only such SQL can have caused a rejection. */
    private boolean hasRun(SQLException error, List<HandlerSql> sql) {
        return error.getErrorCode() != Codes.SQLITE_ERROR || rejection != null || compiles(sql);
    }

    /**
     * SQL that does not compile is a bug, such as a column that is used before its migration. A rejection would make a
     * replay lose the commands that an earlier release has applied.
     */
    private boolean compiles(List<HandlerSql> sql) {
        try {
            for (HandlerSql part : sql) {
                if (part.statements().size() != 1) {
                    return false; // a later statement may depend on an earlier one, so this cannot be decided
                }
                link.connection.prepareStatement(part.text()).close();
            }
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    void failLocally(RuntimeException failure) {
        localFailure = Objects.requireNonNullElse(localFailure, failure);
    }

    void reject(String reason) {
        rejection = Objects.requireNonNullElse(rejection, reason);
    }

    void setRolledBack(boolean hasEnded) {
        isRolledBack = hasEnded;
    }

    void opened(AutoCloseable resource) {
        open.add(resource);
    }

    void closed(Object resource) {
        open.remove(resource);
    }
}
