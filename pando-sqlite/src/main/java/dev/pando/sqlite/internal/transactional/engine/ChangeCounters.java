package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import java.sql.SQLException;

/**
 * Reads SQLite's counts of changed rows, and hides the store's own statements from a handler's {@code changes()}. One
 * thread uses it at a time.
 */
public final class ChangeCounters {
    private final Link link;

    /** The count of the handler's latest insert, update or delete. */
    private long ofHandler;

    /** The handler's {@code total_changes()} before the running statement. */
    private long totalOfHandler;

    private long changesAtStart;
    private long totalAtStart;

    ChangeCounters(Link link) {
        this.link = link;
    }

    public void startStatement(long handlerChanges, long handlerTotal) {
        totalOfHandler = handlerTotal;
        ofHandler = handlerChanges;
        changesAtStart = changes();
        totalAtStart = total();
    }

    /**
     * Returns the result of {@code changes()} for the handler. SQLite's own count may be that of one of the store's
     * statements, until the running statement or a step of its triggers has changed it.
     */
    long visibleChanges() {
        return changes() == changesAtStart && totalSinceStart() == 0 ? ofHandler : changes();
    }

    /** Returns the result of {@code total_changes()} for the handler. */
    public long visibleTotal() {
        return totalOfHandler + totalSinceStart();
    }

    /** Leaves out the rows that the store itself has changed since {@link #total} returned a value. */
    void hideSince(long earlierTotal) {
        totalAtStart += total() - earlierTotal;
    }

    public long totalSinceStart() {
        return total() - totalAtStart;
    }

    public long changes() {
        try {
            return link.connection.getDatabase().changes();
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    long total() {
        try {
            return link.connection.getDatabase().total_changes();
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }
}
