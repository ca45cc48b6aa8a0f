package dev.pando.sqlite;

import java.sql.SQLException;

/** Reads SQLite's counts of changed rows, and hides the store's own statements from a handler's {@code changes()}. */
final class ChangeCounters {
    private final Link link;

    /** The count of the handler's latest insert, update or delete. */
    private long ofHandler;

    private long changesAtStart;
    private long totalAtStart;

    ChangeCounters(Link link) {
        this.link = link;
    }

    void startStatement(long handlerChanges) {
        ofHandler = handlerChanges;
        changesAtStart = changes();
        totalAtStart = total();
    }

    /** Once a step of a trigger has run, SQLite's own count is the right one. */
    long visibleChanges() {
        return changes() == changesAtStart && totalSinceStart() == 0 ? ofHandler : changes();
    }

    long totalSinceStart() {
        return total() - totalAtStart;
    }

    long changes() {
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
