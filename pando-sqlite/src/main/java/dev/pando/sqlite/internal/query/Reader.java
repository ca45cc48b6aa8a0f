package dev.pando.sqlite.internal.query;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.SQLException;
import java.util.function.Function;

/** A read-only connection, with the statements that queries have prepared on it. One thread uses it at a time. */
public final class Reader {
    private static final int MAX_IDLE_SQL_CHARS = 32 << 10;

    public final Link link;
    public final StatementPool statements;

    /** The schema that the statements were compiled for. */
    private long schemaVersion = Long.MIN_VALUE;

    private boolean isPinned;

    /** The writer's {@link Link#schemaReloads} when this connection was opened. */
    final long openedAtReloads;

    Reader(Link link, Function<String, ParsedSql> parser, long openedAtReloads) {
        this.openedAtReloads = openedAtReloads;
        this.link = link;
        this.statements = new StatementPool(link.connection, parser, MAX_IDLE_SQL_CHARS);
        // SQLite also rolls back by itself, for example if a query finds no disk space for its sort.
        link.onRollback(() -> isPinned = false);
    }

    /** Begins a transaction that keeps seeing the current state, unless one is open. */
    void pin() {
        if (isPinned) {
            return;
        }
        try {
            link.pin();
            long found = link.count("PRAGMA schema_version");
            if (found != schemaVersion) {
                statements.clear(); // the driver keeps a statement's number of columns
                schemaVersion = found;
            }
            isPinned = true;
        } catch (RuntimeException e) {
            unpin();
            throw e;
        }
    }

    /** Ends the transaction. Returns false if that has failed. */
    boolean unpin() {
        isPinned = false;
        try {
            link.execute("ROLLBACK");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}
