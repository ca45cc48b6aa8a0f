package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.Head;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a transaction sends to the leader. See {@link DriverService.Commit} for the components.
 *
 * @param workNanos how long its statements have taken
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Proposal(Head base, long tag, long dateMs, byte[] changes, long workNanos) {
    /** The tags of a process are consecutive from a random start, so they differ from those of other processes. */
    private static final AtomicLong TAGS = new AtomicLong(new SecureRandom().nextLong());

    static Proposal of(Head base, long dateMs, byte[] changes, long workNanos) {
        return new Proposal(base, TAGS.incrementAndGet(), dateMs, changes, workNanos);
    }

    /** Returns a proposal that the leader accepts if a state is still the latest. */
    static Proposal ofReads(Head seen) {
        return new Proposal(seen, 0, 0, new byte[0], 0);
    }

    boolean isEmpty() {
        return changes.length == 0;
    }

    /** Returns the state after the changes. */
    Head head() {
        return isEmpty() ? base : base.next(tag);
    }

    /** Returns how long the leader and then this member may need to repeat the statements. */
    Duration replayTime() {
        return Duration.ofNanos(workNanos).multipliedBy(4);
    }

    DriverService.Commit toCommit(String owner, DriverService.Afterwards afterwards, long leaseMs) {
        return new DriverService.Commit(
                owner, base, tag, dateMs, changes, replayTime().toMillis(), afterwards, leaseMs);
    }
}
