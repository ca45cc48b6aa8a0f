package dev.pando.runtime.context;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Reconciles the members' election timeouts, which differ while a rolling restart changes the option. A read lease
 * (§6.4.1) is safe only if a follower withholds its vote for at least as long as the leader relies on the lease:
 *
 * <ul>
 *   <li>A follower waits for the longest timeout in use. It then also tolerates the heartbeat interval of any leader.
 *       The longest timeout is stored, so that a restart with a shorter one does not end the wait.
 *   <li>A leader takes leases for the shortest timeout that it has seen, because a follower stores a longer one only
 *       after its next tick, and may restart before that.
 * </ul>
 *
 * <p>Thread-safe, except for {@link #tick}, which runs on the node's loop.
 */
public final class ElectionTimeouts {
    private final int ownMs;
    private final StatedValues inUse;
    private final AtomicInteger shortestMs;

    /** The node's ticks since the last one that a follower counted. */
    private int uncountedTicks;

    /**
     * @param earlierMs the longest timeout that was in use when this member last ran; 0 if it is new
     * @param clock returns monotonic nanoseconds
     */
    public ElectionTimeouts(int ownMs, int earlierMs, LongSupplier clock) {
        this.ownMs = ownMs;
        this.inUse = new StatedValues(ownMs, clock, TimeUnit.MILLISECONDS::toNanos);
        this.shortestMs = new AtomicInteger(ownMs);
        inUse.opened(earlierMs); // the previous process's connections have closed by now
        inUse.closed(earlierMs);
    }

    /** Records a connection with another member. Its handshake stated this timeout, or 0 for none. */
    public void memberConnected(int statedMs) {
        if (statedMs != 0) {
            inUse.opened(statedMs);
            shortestMs.accumulateAndGet(statedMs, Math::min);
        }
    }

    /** Records the end of a connection that was passed to {@link #memberConnected}. */
    public void memberDisconnected(int statedMs) {
        inUse.closed(statedMs);
    }

    public int longestMs() {
        return inUse.highest();
    }

    public int shortestMs() {
        return shortestMs.get();
    }

    /** Counts one of the node's ticks, and returns whether it is also a tick of the longest timeout. */
    public boolean tick() {
        uncountedTicks++;
        boolean isDue = (long) uncountedTicks * ownMs >= longestMs();
        if (isDue) {
            uncountedTicks = 0;
        }
        return isDue;
    }
}
