package dev.pando.jdbc.internal.transaction;

import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.sqlite.internal.changes.DriverChanges;
import java.util.concurrent.TimeUnit;

/**
 * What a transaction sends to the leader. See {@link DriverService.Commit} for the components.
 *
 * @param workNanos how long its statements have taken
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Proposal(Head base, long tag, long dateMs, byte[] changes, long workNanos) {
    private static final int REPLAY_FACTOR = 4;

    /** Returns a proposal that the leader accepts if a state is still the latest. */
    public static Proposal ofReads(Head seen) {
        return new Proposal(seen, 0, 0, new byte[0], 0);
    }

    public boolean isEmpty() {
        return changes.length == 0;
    }

    /** Returns whether the changes must be staged, and this proposal only publishes them. */
    public boolean isStaged() {
        return DriverChanges.areStaged(changes);
    }

    /** Returns the state after the changes. */
    public Head head() {
        return isEmpty() ? base : base.next(tag);
    }

    /** Returns how long the leader and then this member may need to repeat the statements. */
    long replayNanos() {
        return REPLAY_FACTOR * workNanos;
    }

    DriverService.Commit toCommit(String owner, DriverService.Afterwards afterwards, long leaseMs) {
        long replayMs = isStaged() ? 0 : TimeUnit.NANOSECONDS.toMillis(replayNanos()); // the members are prepared
        return new DriverService.Commit(owner, base, tag, dateMs, changes, replayMs, afterwards, leaseMs);
    }
}
