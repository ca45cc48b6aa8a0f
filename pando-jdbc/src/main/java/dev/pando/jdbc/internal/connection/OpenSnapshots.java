package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one connection. Each has its own files open, and an application may never close its results. Reads
 * of the same state therefore share a snapshot, and the number of states is bounded. One thread uses it at a time.
 *
 * <p>Beyond that bound, the oldest snapshot ends, and a read of its results fails with SQLState 40001. So does a read
 * after the member has replaced its database with a checkpoint.
 */
final class OpenSnapshots {
    private static final int MAX_OPEN = 32;

    private final MemberDatabase database;
    private final CallLimits limits;
    private final BooleanSupplier shouldStop;

    /** From the oldest to the newest. Some may have been given back. */
    private final Deque<Snapshot> taken = new ArrayDeque<>();
    /** What the newest snapshot knows of the connection; null before the first. */
    private Recording.@Nullable State newestState;

    /** @param shouldStop called often while a statement runs */
    OpenSnapshots(MemberDatabase database, CallLimits limits, BooleanSupplier shouldStop) {
        this.database = database;
        this.limits = limits;
        this.shouldStop = shouldStop;
    }

    /** Pins the applied state. The caller becomes a user of the snapshot. */
    Snapshot take(Recording.State connection) throws SQLException {
        Snapshot newest = taken.peekLast();
        boolean isShareable = newest != null && newest.isOpen() && connection.equals(newestState);
        if (newest != null
                && isShareable
                && newest.head.equals(database.store(limits).head())) {
            newest.addUser();
            return newest;
        }
        taken.removeIf(snapshot -> !snapshot.isOpen());
        if (taken.size() == MAX_OPEN) {
            taken.removeFirst().end("its connection has open results on " + MAX_OPEN + " later states");
        }
        Snapshot snapshot = database.takeSnapshot(connection, shouldStop, limits);
        snapshot.limitValues(limits.maxValueBytes());
        taken.add(snapshot);
        newestState = connection;
        return snapshot;
    }
}
