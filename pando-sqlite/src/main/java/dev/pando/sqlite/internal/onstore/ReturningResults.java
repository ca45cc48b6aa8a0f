package dev.pando.sqlite.internal.onstore;

import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/**
 * Tracks the driver's statements that have an unfinished result of {@code RETURNING}. Such a statement has made all of
 * its changes, but SQLite sets and releases no savepoint until it ends. Runs on the handler's thread.
 */
final class ReturningResults {
    private final Set<CoreStatement> unfinished = new LinkedHashSet<>();
    private final Set<CoreStatement> endedEarly = new LinkedHashSet<>();

    void add(CoreStatement statement) {
        unfinished.add(statement);
    }

    void remove(CoreStatement statement) {
        unfinished.remove(statement);
        endedEarly.remove(statement);
    }

    /** Unlike closing, a reset lets the handler run a prepared statement again. */
    void endAll() throws SQLException {
        for (CoreStatement statement : unfinished) {
            if (!statement.pointer.isClosed()) {
                statement.pointer.safeRunInt(DB::reset);
            }
        }
        endedEarly.addAll(unfinished);
        unfinished.clear();
    }

    /** Returns whether reading the statement's next row would run the statement again. */
    boolean wasEndedEarly(CoreStatement statement) {
        return endedEarly.contains(statement);
    }
}
