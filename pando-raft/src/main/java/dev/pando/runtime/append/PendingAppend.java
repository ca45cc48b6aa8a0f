package dev.pando.runtime.append;

import dev.pando.NotDoneException;
import dev.pando.RaftException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * Something of one of this member's callers, on its way into the log, and the future that the caller has of it: the only object that there is for
 * each entry. What appends have in common is elsewhere, so that it takes 32 bytes.
 *
 * <p>However it ends, and whoever ends it, what it has held of {@link PendingBytesLimiter} is given back once: before anybody hears of it, so that whoever
 * appends again at once finds its room.
 */
public abstract sealed class PendingAppend<T> extends CompletableFuture<T> permits PendingPayload, PendingCommand {
    /** Has no sequence number yet: can be withdrawn without a trace. */
    private static final int QUEUED = 0;

    /** Has one: it stays, since those after it can't take effect without it. */
    private static final int SENT = 1;

    private static final int WITHDRAWN = 2;

    private static final int PHASE_BITS = 2;
    private static final int PHASE = (1 << PHASE_BITS) - 1;
    private static final byte[] RELEASED = {};

    @SuppressWarnings("rawtypes") // a class literal has no type arguments
    private static final AtomicIntegerFieldUpdater<PendingAppend> STATE =
            AtomicIntegerFieldUpdater.newUpdater(PendingAppend.class, "state");

    /** The phase; above it, the bytes of room that it holds: 0 before and afterwards. */
    private volatile int state;

    private byte[] payload;

    PendingAppend(byte[] payload) {
        this.payload = payload;
    }

    /** That it is a command for, 0 for none. */
    abstract int machine();

    abstract PendingBytesLimiter room();

    /** Until it is {@linkplain #releasePayload released}. */
    public final byte[] payload() {
        return payload;
    }

    /** It will not be sent, or not again. A caller who keeps its future does not keep the payload with it. */
    final void releasePayload() {
        payload = RELEASED;
    }

    /** So many bytes were taken of its room. Before anybody else knows of it. */
    public final void holds(int bytes) {
        state = bytes << PHASE_BITS | QUEUED;
    }

    /** Whether it may be given a number: not if it was withdrawn. */
    final boolean send() {
        if (isDone()) {
            withdraw();
        }
        return leaveQueue(SENT) == QUEUED;
    }

    /** Takes it back, if it was not sent yet. Called by any thread. */
    public final boolean withdraw() {
        boolean isWithdrawn = leaveQueue(WITHDRAWN) != SENT;
        if (isWithdrawn) {
            releasePayload();
            giveBack(); // its caller may have ended it by a way that is not seen here
        }
        return isWithdrawn;
    }

    /** Enters a phase if it is queued; gives the one that it was in. */
    private int leaveQueue(int phase) {
        while (true) {
            int now = state;
            if ((now & PHASE) != QUEUED || STATE.compareAndSet(this, now, now | phase)) {
                return now & PHASE;
            }
        }
    }

    private void giveBack() {
        for (int now = state; now > PHASE; now = state) {
            if (STATE.compareAndSet(this, now, now & PHASE)) {
                room().giveBack(now >> PHASE_BITS);
            }
        }
    }

    /** Nothing will be heard of it, and no session has it any more. */
    public final void fail(Throwable cause) {
        releasePayload();
        completeExceptionally(cause);
    }

    /** Its member takes no more, for this reason. */
    public final void failUnsent(RaftException reason) {
        fail(new NotDoneException("The append was not sent: it will not be committed. " + reason.getMessage(), reason));
    }

    @Override
    public final boolean complete(T value) {
        giveBack();
        return super.complete(value);
    }

    @Override
    public final boolean completeExceptionally(Throwable cause) {
        giveBack();
        return super.completeExceptionally(cause);
    }

    @Override
    public final boolean cancel(boolean mayInterrupt) {
        giveBack();
        return super.cancel(mayInterrupt);
    }
}
