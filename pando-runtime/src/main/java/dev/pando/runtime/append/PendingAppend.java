package dev.pando.runtime.append;

import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.GuardedFuture;
import dev.pando.internal.command.CallTimes;
import dev.pando.internal.command.InflightWindow;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * An append that the application made through this member and that has not completed yet. It is also the caller's
 * future: the calling thread creates it, and the node's loop sends it. It is the only object allocated per entry;
 * shared state lives elsewhere, so that it takes 32 bytes, or 48 for a command.
 *
 * <p>However the append ends, it releases its bytes in {@link PendingBytesLimiter} exactly once, before the caller is
 * notified. A caller that appends again at once therefore finds the capacity free.
 */
public abstract sealed class PendingAppend<T> extends GuardedFuture<T> implements InflightWindow.Item
        permits PendingPayload, PendingCommand {
    /** The append has no sequence number yet, and can be withdrawn without a trace. */
    private static final int QUEUED = 0;

    /** The append has a sequence number and cannot be withdrawn, since later ones depend on it. */
    private static final int SENT = 1;

    private static final int WITHDRAWN = 2;

    private static final int PHASE_BITS = 2;
    private static final int PHASE = (1 << PHASE_BITS) - 1;
    private static final byte[] RELEASED = {};

    @SuppressWarnings("rawtypes") // a class literal has no type arguments
    private static final AtomicIntegerFieldUpdater<PendingAppend> STATE =
            AtomicIntegerFieldUpdater.newUpdater(PendingAppend.class, "state");

    /** The low bits hold the phase, and the others the bytes reserved in the limiter (0 if none are). */
    private volatile int state;

    private byte[] payload;

    PendingAppend(byte[] payload) {
        this.payload = payload;
    }

    abstract PendingBytesLimiter limiter();

    /** Returns whether the member itself submits this, to clean up after a caller. A closing member still sends it. */
    boolean isCleanup() {
        return false;
    }

    @Override
    protected final BlockingGuard guard() {
        return limiter().guard();
    }

    /** Returns the payload, until it is {@linkplain #releasePayload released}. */
    @Override
    public final byte[] payload() {
        return payload;
    }

    /** Drops the payload once it will not be sent again, so that a retained future does not retain it. */
    final void releasePayload() {
        payload = RELEASED;
    }

    /** Records the bytes reserved in the limiter. Call it before the append is shared with another thread. */
    public final void setReservedBytes(int bytes) {
        state = bytes << PHASE_BITS | QUEUED;
    }

    @Override
    public final boolean markSent() {
        if (isDone()) {
            withdraw();
        }
        return leaveQueue(SENT) == QUEUED;
    }

    /** Withdraws the append unless it was sent, and returns whether it is withdrawn. Called by any thread. */
    public final boolean withdraw() {
        boolean isWithdrawn = leaveQueue(WITHDRAWN) != SENT;
        if (isWithdrawn) {
            releasePayload();
            releaseBytes(); // the caller may have completed the future in a way that is not overridden here
        }
        return isWithdrawn;
    }

    /** Keeps the leader from running a service's command that was sent. Called by any thread. */
    public final void giveUp() {
        CallTimes times = times();
        if (times != null && !isDone()) {
            times.giveUp();
        }
    }

    /** Moves a queued append to the phase, and returns the previous phase. */
    private int leaveQueue(int phase) {
        while (true) {
            int current = state;
            if ((current & PHASE) != QUEUED || STATE.compareAndSet(this, current, current | phase)) {
                return current & PHASE;
            }
        }
    }

    private void releaseBytes() {
        for (int current = state; current > PHASE; current = state) {
            if (STATE.compareAndSet(this, current, current & PHASE)) {
                limiter().release(current >> PHASE_BITS);
            }
        }
    }

    /** Fails an append that no session holds any more. */
    public final void fail(Throwable cause) {
        releasePayload();
        completeExceptionally(cause);
    }

    /** Fails an append that was never sent, because its member accepts no more. */
    public final void failUnsent(RaftException reason) {
        fail(new NotDoneException("The append was not sent: it will not be committed. " + reason.getMessage(), reason));
    }

    @Override
    public final boolean complete(T value) {
        releaseBytes();
        return super.complete(value);
    }

    @Override
    public final boolean completeExceptionally(Throwable cause) {
        releaseBytes();
        return super.completeExceptionally(cause);
    }

    @Override
    public final boolean cancel(boolean mayInterrupt) {
        releaseBytes();
        giveUp();
        return super.cancel(mayInterrupt);
    }
}
