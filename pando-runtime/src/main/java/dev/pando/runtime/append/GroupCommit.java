package dev.pando.runtime.append;

import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Lets a leader's callers share one fsync on a slow disk, whichever member or client they use. Runs on the node's loop.
 *
 * <p>Many callers append again as soon as their last append completes. If the first of them started an fsync, the others
 * would wait for that one and then for their own, and they would never get back in step. So the leader holds appends
 * until the entries in flight are committed and their callers have returned, and then proposes all of them together.
 * Both waits are derived from the measured sync time.
 *
 * <p>Holding only delays callers that arrive independently or from far away. When a wait does not pay, the leader stops
 * holding, and tries again less and less often. It never holds the appends of a lone caller.
 *
 * <p>Only the leader can decide this. A client knows neither the sync time nor the callers of other clients.
 */
final class GroupCommit {
    /** With a faster fsync, waiting for callers costs more than it saves. */
    private static final long MIN_SYNC_NANOS = 600_000;

    /** Bounds the waits on a disk that has stalled. */
    private static final long MAX_SYNC_NANOS = 25_000_000;

    /** With more, a write's time depends on its size, and it is faster to overlap several writes. */
    private static final long MAX_HELD_BYTES = 128 << 10;

    private enum State {
        NOT_HOLDING,
        AWAITING_COMMIT,
        AWAITING_CALLERS
    }

    private final EventLoop loop;
    private final LongSupplier latestSyncNanos;

    private State state = State.NOT_HOLDING;
    private EventLoop.Timer timeout = () -> {};
    private List<Runnable> held = new ArrayList<>();
    private long heldBytes;

    /** The sync time. It falls at once and rises slowly, so that a single stall does not lengthen the waits. */
    private long syncNanos;

    /** The callers whose appends have completed, and that have not appended again. */
    private long absentCallers;

    /** The value of {@link #absentCallers} when the wait for them began. */
    private long awaitedCallers;

    private final WaitBackoff backoff = new WaitBackoff();

    GroupCommit(EventLoop loop, LongSupplier latestSyncNanos) {
        this.loop = loop;
        this.latestSyncNanos = latestSyncNanos;
    }

    /** Runs a proposal of some callers' appends, now or with the next batch. Proposals keep their order. */
    void submit(int callers, long bytes, Runnable proposal) {
        if (state == State.NOT_HOLDING) {
            proposal.run();
            return;
        }
        held.add(proposal);
        heldBytes += bytes;
        absentCallers = Math.max(0, absentCallers - callers);
        if (heldBytes > MAX_HELD_BYTES) {
            backOff();
        } else if (state == State.AWAITING_CALLERS && absentCallers == 0) {
            proposeBatch();
        }
    }

    /**
     * Reports that the leader has applied the appends of some callers.
     *
     * @param inFlight the number of entries that remain in flight
     */
    void committed(int callers, long inFlight) {
        long highestNanos = Math.min(MAX_SYNC_NANOS, Math.max(MIN_SYNC_NANOS / 2, syncNanos + syncNanos / 4));
        syncNanos = Math.min(latestSyncNanos.getAsLong(), highestNanos);
        boolean isSkipped = backoff.skipsNext();
        if (isSkipped) {
            return;
        }
        absentCallers += callers;
        boolean isLone = absentCallers + inFlight + held.size() < 2;
        if (isLone || absentCallers + inFlight == 0 || syncNanos < MIN_SYNC_NANOS || loop.isPoolBusy()) {
            flush();
        } else if (inFlight > 0 && state == State.NOT_HOLDING) {
            awaitCommit();
        } else if (inFlight == 0 && state != State.AWAITING_CALLERS) {
            awaitCallers();
        }
    }

    /** The entries in flight may wait for one fsync before their own. A longer wait means that the quorum is far away. */
    private void awaitCommit() {
        await(State.AWAITING_COMMIT, 3 * syncNanos, this::backOff);
    }

    /** A caller that misses the batch loses one fsync, so the wait for it must be shorter than that. */
    private void awaitCallers() {
        awaitedCallers = absentCallers;
        await(State.AWAITING_CALLERS, syncNanos * 3 / 4, this::onCallersLate);
    }

    private void await(State next, long nanos, Runnable onTimeout) {
        timeout.cancel();
        state = next;
        timeout = loop.schedule(nanos, onTimeout);
    }

    private void onCallersLate() {
        if (absentCallers <= awaitedCallers / 4) {
            proposeBatch();
        } else {
            backOff();
        }
    }

    private void proposeBatch() {
        backoff.succeeded();
        flush();
        awaitCommit();
    }

    private void backOff() {
        backoff.failed();
        flush();
    }

    /** Stops holding, and runs the held proposals ahead of whatever the loop does next. */
    void flush() {
        absentCallers = 0;
        if (state != State.NOT_HOLDING) {
            timeout.cancel();
            state = State.NOT_HOLDING;
            List<Runnable> proposals = held;
            held = new ArrayList<>();
            heldBytes = 0;
            proposals.forEach(Runnable::run);
        }
    }

    /** Drops the held proposals after a change of leader, when their senders retry them. */
    void clear() {
        held.clear();
        flush();
    }
}
