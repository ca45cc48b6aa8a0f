package dev.pando.sqlite;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicLong;
import org.sqlite.core.Codes;

/**
 * An in-memory database that is attached to the writing connection. It stands in for two calls of SQLite's C API that
 * the driver lacks. Runs on the state machine thread.
 */
final class Scratch {
    /** The names of in-memory databases are shared by the process. */
    private static final AtomicLong COUNT = new AtomicLong();

    private final Link writer;
    private final Link reader;

    Scratch(Link writer) {
        this.writer = writer;
        String location = "file:/pando-" + COUNT.incrementAndGet() + "?vfs=memdb";
        writer.run("ATTACH ? AS pando_local", location);
        writer.run("CREATE TABLE pando_local.pando_reset (id INTEGER PRIMARY KEY, one UNIQUE)");
        reader = writer.links.open(location, /* isReadOnly= */ false);
    }

    void setLastRowId(long rowId) {
        writer.run("REPLACE INTO pando_local.pando_reset VALUES (?, 1)", rowId);
    }

    /**
     * Throws if the open transaction violates a deferred constraint. Only {@code COMMIT} checks that without reading
     * whole tables. It does so before it takes its locks, so a reader of this database keeps it from committing.
     */
    void checkDeferred() throws SQLException {
        try {
            writer.connection.getDatabase().busy_timeout(0);
            writer.run("PRAGMA pando_local.user_version = 1");
            writer.execute("COMMIT");
        } catch (SQLException e) {
            if (e.getErrorCode() == Codes.SQLITE_BUSY) {
                return;
            }
            if (e.getErrorCode() == Codes.SQLITE_CONSTRAINT) {
                throw e;
            }
            throw writer.links.failure(e);
        } finally {
            writer.connection.getDatabase().busy_timeout(Checkpoints.READER_WAIT_MS);
        }
        throw writer.links.corruption(new SQLException("SQLite has committed changes that are not in the log"));
    }

    /** Keeps any transaction that writes to this database from committing. Call it before the first such write. */
    void lock() {
        reader.pin();
    }

    void unlock() {
        reader.run("ROLLBACK");
    }
}
