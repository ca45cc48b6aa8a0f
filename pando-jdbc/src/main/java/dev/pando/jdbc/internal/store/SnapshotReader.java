package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A read-only connection that serves one {@link Snapshot} at a time. */
final class SnapshotReader {
    private static final int MAX_IDLE_SQL_CHARS = 64 << 10;
    private static final int STEPS_PER_CHECK = 10_000;

    final Link link;
    final StatementPool pool;
    final long openedAtReloads;

    /** The state of the application's connection, for {@code last_insert_rowid()} and {@code changes()}. */
    Recording.State connection = new Recording.State(false, 0, 0, 0);

    BooleanSupplier shouldStop = () -> false;

    private long schemaVersion = Long.MIN_VALUE;

    SnapshotReader(Link link, long openedAtReloads) {
        this.link = link;
        this.openedAtReloads = openedAtReloads;
        this.pool = new StatementPool(link.connection, SqlClassifier::classify, MAX_IDLE_SQL_CHARS);
        link.set("foreign_keys = OFF"); // a write is compiled here too, and its own connection may have them off
        define("last_insert_rowid", () -> connection.lastRowId());
        define("changes", () -> connection.changedRows());
        try {
            link.interruptWhen(STEPS_PER_CHECK, () -> shouldStop.getAsBoolean());
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    private void define(String name, LongSupplier value) {
        SqlFunction function = new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                result(value.getAsLong());
            }
        };
        function.defineOn(link, name, 0, 0);
    }

    /** Begins a transaction, and returns the number of the last commit that it sees. */
    long pin() {
        link.run("BEGIN");
        List<byte[]> head =
                link.query("SELECT value FROM pando_records WHERE name = ?", row -> row.getBytes(1), DriverStore.HEAD);
        long found = link.count("PRAGMA schema_version");
        if (found != schemaVersion) {
            pool.clear(); // the driver keeps a statement's number of columns
            schemaVersion = found;
        }
        return DriverStore.headIn(head.isEmpty() ? null : head.get(0));
    }

    /** Ends the transaction. Returns false if that has failed. */
    boolean unpin() {
        shouldStop = () -> false;
        try {
            link.execute("ROLLBACK");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}
