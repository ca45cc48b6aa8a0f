package dev.pando.sqlite;

import dev.pando.CommandRejectedException;
import dev.pando.service.Store;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.core.Codes;

/**
 * One use of a connection by a handler. It sees each error before the handler does, so a library that wraps the error,
 * or a handler that catches it, cannot change what the error means. Runs on the handler's thread.
 */
final class Session {
    private static final int MAX_CAUSES = 32;

    private final Link link;
    private final SqlRules rules;
    private final Set<AutoCloseable> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** The errors that reject the command if the handler throws them. A handler may catch any number, so they are weak. */
    private final Set<Throwable> rejecting = Collections.newSetFromMap(new WeakHashMap<>(2));

    /** What has failed on only this member; null if nothing has. It replaces any outcome. */
    private @Nullable RuntimeException localFailure;

    /** Why the command is rejected even if the handler returns; null if it is not. */
    private @Nullable String rejection;

    private boolean isRolledBack;
    private boolean mayHaveChangedSchema;
    private volatile boolean isEnded;

    Session(Link link, SqlRules rules) {
        this.link = link;
        this.rules = rules;
    }

    <T> T run(Store.Work<Connection, T> work) throws Exception {
        T result;
        try {
            result = work.run(Guard.of(link.connection, this));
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
            throw new SQLException(
                    "The handler that received this connection has returned. Do not keep the connection.");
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

    void check(String sql) throws SQLException {
        for (List<String> statement : SqlText.statements(sql)) {
            String objection = rules.objectionTo(statement);
            if (objection != null) {
                throw forbidden(objection);
            }
            mayHaveChangedSchema |= SqlRules.mayChangeSchema(statement);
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
    SQLException failed(SQLException error, List<String> sql) {
        if (isReadOnly() && error.getErrorCode() == SQLiteErrorCode.SQLITE_READONLY.code) {
            return forbidden("A query cannot change the database. Make this change in a command.");
        }
        Fault fault = Fault.of(error);
        if (fault == Fault.LOCAL || fault == Fault.CORRUPTION) {
            failLocally(link.links.failure(error));
        } else if (fault == Fault.DATA && hasRun(error, sql)) {
            rejecting.add(error);
        }
        if (isRolledBack) {
            reject(String.valueOf(error.getMessage()));
        }
        return error;
    }

    /** Returns whether an error arose in SQL that was running. Only such SQL can have caused a rejection. */
    private boolean hasRun(SQLException error, List<String> sql) {
        return error.getErrorCode() != Codes.SQLITE_ERROR || rejection != null || compiles(sql);
    }

    /**
     * SQL that does not compile is a bug, such as a column that is used before its migration. A rejection would make a
     * replay lose the commands that an earlier release has applied.
     */
    private boolean compiles(List<String> sql) {
        try {
            for (String text : sql) {
                if (SqlText.statements(text).size() != 1) {
                    return false; // a later statement may depend on an earlier one, so this cannot be decided
                }
                link.connection.prepareStatement(text).close();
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

    void rolledBack() {
        isRolledBack = true;
    }

    void opened(AutoCloseable resource) {
        open.add(resource);
    }

    void closed(Object resource) {
        open.remove(resource);
    }
}
