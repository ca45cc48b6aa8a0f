package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.files.Checkpoints;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicLong;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * An in-memory database that is attached to the writing connection of a transactional store. It replaces calls of
 * SQLite's C API that the driver lacks: setting {@code last_insert_rowid()} and {@code changes()}, and checking deferred
 * constraints without a commit. Runs on the state machine thread.
 */
public final class Scratch {
    /** The names of in-memory databases are shared by the process. */
    private static final AtomicLong COUNT = new AtomicLong();

    private final Link writer;
    private final Link reader;

    Scratch(Link writer) {
        this.writer = writer;
        String location = "file:/pando-" + COUNT.incrementAndGet() + "?vfs=memdb";
        writer.run("ATTACH ? AS pando_local", location);
        writer.run("CREATE TABLE pando_local.pando_reset (id INTEGER PRIMARY KEY, one UNIQUE,"
                + " parent REFERENCES pando_reset DEFERRABLE INITIALLY DEFERRED)");
        writer.run("CREATE TABLE pando_local.pando_count (one PRIMARY KEY) WITHOUT ROWID");
        reader = writer.links.open(location, /* isReadOnly= */ false);
    }

    public long lastRowId() {
        return writer.count("SELECT last_insert_rowid()");
    }

    public void setLastRowId(long rowId) {
        writer.run("REPLACE INTO pando_local.pando_reset VALUES (?, 1, NULL)", rowId);
    }

    /** Sets SQLite's own {@code changes()}, by replacing one row that often. */
    public void setChanges(long count) {
        writer.run(
                "REPLACE INTO pando_local.pando_count"
                        + " WITH RECURSIVE ones (one) AS (SELECT 1 UNION ALL SELECT 1 FROM ones LIMIT ?) SELECT one FROM ones",
                count);
    }

    /** Throws if the open transaction violates a deferred constraint. */
    public void checkDeferred() throws SQLException {
        boolean isViolated = probeWithCommit();
        if (isViolated) {
            throw violation();
        }
    }

    /**
     * Throws if SQLite's count of violations is negative, which a repair of imported violations can cause. SQLite 3.49
     * would commit that, so the surplus would hide a violation by a later handler of the batch.
     */
    public void checkNoSurplus() throws SQLException {
        writer.run("REPLACE INTO pando_local.pando_reset VALUES (0, 1, -1)");
        boolean isViolated = probeWithCommit();
        if (!isViolated) {
            throw violation();
        }
        writer.run("DELETE FROM pando_local.pando_reset");
    }

    private static SQLException violation() {
        return DB.newSQLException(SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY.code, "FOREIGN KEY constraint failed");
    }

    /**
     * Returns whether a deferred constraint is violated. Only {@code COMMIT} checks that without reading whole tables.
     * It checks before it takes its locks, so the {@link #lock} then makes it fail, and the transaction stays open.
     */
    private boolean probeWithCommit() throws SQLException {
        try {
            writer.connection.getDatabase().busy_timeout(0);
            writer.run("PRAGMA pando_local.user_version = 1");
            writer.execute("COMMIT");
        } catch (SQLException e) {
            if (e.getErrorCode() == Codes.SQLITE_BUSY) {
                return false;
            }
            if (e.getErrorCode() == Codes.SQLITE_CONSTRAINT) {
                return true;
            }
            throw writer.links.failure(e);
        } finally {
            writer.connection.getDatabase().busy_timeout(Checkpoints.READER_WAIT_MS);
        }
        throw writer.links.corruption(new SQLException("SQLite has committed changes that are not in the log"));
    }

    /** Keeps any transaction that writes to this database from committing. Call it before the first such write. */
    public void lock() {
        reader.pin();
    }

    public void unlock() {
        reader.run("ROLLBACK");
    }
}
