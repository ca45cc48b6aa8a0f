package dev.pando.internal.command;

import dev.pando.transport.Packet.Append.Timeouts;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks when a service's command was submitted and how long its caller waits, for load shedding. Thread-safe. */
public final class CallTimes {
    static final long NO_TIMEOUT = Long.MAX_VALUE;

    /** Null until the call has started. */
    private volatile @Nullable CallShedder<?> shedder;

    private long startNanos;

    /** Measured from {@link #startNanos}. */
    private volatile long timeoutNanos = NO_TIMEOUT;

    private volatile boolean isGivenUp;
    private volatile boolean mayReorder;

    /** Whether the sender has reacted to {@link #isGivenUp}. Used on its loop. */
    boolean isWithdrawn;

    /** Called once, before the command is passed to its sender. */
    void start(CallShedder<?> owner) {
        startNanos = owner.nanoTime();
        shedder = owner;
    }

    /** Shortens the timeout to this time from now on. Ignored for a command that was rejected before its start. */
    public void limitTo(long remainingNanos) {
        CallShedder<?> owner = shedder;
        if (owner != null && remainingNanos < NO_TIMEOUT / 2) {
            timeoutNanos = Math.min(timeoutNanos, waitedNanos(owner.nanoTime()) + Math.max(0, remainingNanos));
        }
    }

    public void giveUp() {
        CallShedder<?> owner = shedder;
        if (owner != null && !isGivenUp) {
            isGivenUp = true;
            owner.withdrawSoon();
        }
    }

    public void allowReordering() {
        mayReorder = true;
    }

    boolean isGivenUp() {
        return isGivenUp;
    }

    boolean mayReorder() {
        return mayReorder;
    }

    public long waitedNanos(long nowNanos) {
        return nowNanos - startNanos;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Returns the value for {@link Timeouts}. It is rounded up, so that the leader never gives up before the caller. */
    int remainingMs() {
        CallShedder<?> owner = shedder;
        long timeout = timeoutNanos;
        if (isGivenUp) {
            return 0;
        }
        if (owner == null || timeout == NO_TIMEOUT) {
            return Timeouts.NONE;
        }
        long remainingNanos = timeout - waitedNanos(owner.nanoTime());
        return remainingNanos <= 0
                ? 0
                : (int) Math.min(Timeouts.NONE, TimeUnit.NANOSECONDS.toMillis(remainingNanos) + 1);
    }
}
