package dev.pando.sqlite.internal.jdbc;

import dev.pando.sqlite.internal.changes.Setting;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The database behind a handler's connections. An {@link SQLException} means that a call has changed nothing. Any other
 * exception fails the handler, even if the handler catches it. The defaults suit a handler that only reads.
 */
public interface Backend {
    /** The message for a write in a query. */
    String READ_ONLY = "A query cannot change the database. Make this change in a command.";

    /** A call of the driver. */
    interface Call<T> {
        T run() throws SQLException;
    }

    /**
     * What a statement has returned.
     *
     * @param rows null if the statement has no columns
     * @param totalChanges the changed rows, including those of triggers and cascades
     */
    record Result(@Nullable Rows rows, long totalChanges) {}

    /** Splits a script into its statements. */
    List<String> split(String script);

    /** Throws if the handler has exceeded a limit. */
    default void checkLimits() {}

    /** Makes a call that must not write. */
    <T> T read(Call<T> call) throws SQLException;

    default boolean isReadOnly() {
        return true;
    }

    /**
     * Runs a write to its end.
     *
     * @param rollBack ends the connection's transaction, if the statement fails and demands that
     */
    default Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        throw new SQLException(READ_ONLY);
    }

    /** Returns the number of rows that the handler's latest insert, update or delete has changed. */
    default long changedRows() {
        return 0;
    }

    default long lastRowId() {
        return 0;
    }

    default void set(Setting setting, boolean isOn) {}

    /** Handles a {@code PRAGMA foreign_keys} outside a transaction. */
    default void wantForeignKeys(boolean isOn) {}

    /** Handles a {@code PRAGMA optimize}. */
    default void optimize(int mask) throws SQLException {}

    /** Adds a savepoint to the stack. The first has depth 0. */
    default void pushSavepoint() {}

    /** Undoes the writes after a savepoint, and removes the later savepoints. */
    default void rollBackTo(int depth) {}

    /** Removes a savepoint and the later ones. */
    default void release(int depth) {}

    default boolean hasWritesAfter(int depth) {
        return false;
    }

    /** Throws if a deferred constraint is violated. */
    default void checkDeferred() throws SQLException {}

    /** Called when the outermost transaction has ended. */
    default void transactionEnded() {}
}
