package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A read-only connection that serves one {@link Snapshot} at a time. */
final class SnapshotReader {
    private static final int MAX_IDLE_SQL_CHARS = 64 << 10;
    private static final int STEPS_PER_CHECK = 10_000;

    final Link link;
    final StatementPool pool;
    final long openedAtReloads;

    /** The counters of the application's connection, for functions such as {@code changes()}. */
    private Recording.State borrowerState = new Recording.State(false, 0, 0, 0);

    /** Called often while a statement runs. */
    private BooleanSupplier shouldStop = () -> false;

    /** The value of the owner's count of changes before the reader was pinned. */
    private long pinnedAtChanges;

    /** The state that the open transaction sees; null if there is none. */
    private @Nullable Head pinned;

    private long schemaVersion = Long.MIN_VALUE;

    SnapshotReader(Link link, long openedAtReloads) {
        this.link = link;
        this.openedAtReloads = openedAtReloads;
        this.pool = new StatementPool(link.connection, SqlClassifier::classify, MAX_IDLE_SQL_CHARS);
        link.set("foreign_keys = OFF"); // a write is compiled here too, and its own connection may have them off
        try {
            link.interruptWhen(STEPS_PER_CHECK, () -> shouldStop.getAsBoolean());
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    /** Makes SQL see the borrower's counters. That suffices for a reader that runs no trigger. */
    void replaceCounters() {
        define("last_insert_rowid", () -> borrowerState.counters().lastRowId());
        define("changes", () -> borrowerState.counters().changedRows());
        define("total_changes", () -> borrowerState.counters().totalChanges());
    }

    void define(String name, LongSupplier value) {
        SqlFunction function = new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                result(value.getAsLong());
            }
        };
        function.defineOn(link, name, 0, 0);
    }

    /** Makes the following statements run on behalf of one of the application's connections. */
    void lendTo(Recording.State state, BooleanSupplier stopCheck) {
        borrowerState = state;
        shouldStop = stopCheck;
    }

    void setCounters(Backend.Counters counters) {
        borrowerState = borrowerState.with(counters);
    }

    void endLoan() {
        link.limitValues(0);
        shouldStop = () -> false;
    }

    /** Returns whether the database has changed since the reader was pinned, given the owner's count of changes. */
    boolean isOutdated(long changes) {
        return pinnedAtChanges != changes;
    }

    Head head() {
        return Objects.requireNonNull(pinned);
    }

    /** Begins a transaction, unless one is open. */
    void pin(long changes) {
        if (pinned != null) {
            return;
        }
        pinnedAtChanges = changes;
        link.run("BEGIN");
        List<byte[]> head =
                link.query("SELECT value FROM pando_records WHERE name = ?", row -> row.getBytes(1), Head.RECORD);
        long found = link.count("PRAGMA schema_version");
        if (found != schemaVersion) {
            pool.clear(); // the driver keeps a statement's number of columns
            schemaVersion = found;
        }
        pinned = Head.decode(head.isEmpty() ? null : head.get(0));
    }

    /** Notes that the caller has ended the transaction. */
    void forgetPin() {
        pinned = null;
    }

    /** Ends any transaction. Returns false if that has failed. */
    boolean unpin() {
        if (pinned == null) {
            return true;
        }
        pinned = null;
        try {
            link.execute("ROLLBACK");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}
