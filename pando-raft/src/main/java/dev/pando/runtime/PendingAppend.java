package dev.pando.runtime;

import dev.pando.NotDoneException;
import dev.pando.RaftException;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/** Something of one of this member's callers, on its way into the log. */
abstract sealed class PendingAppend permits PendingPayload, PendingCommand {
    /** Has no sequence number yet: can be withdrawn without a trace. */
    private static final int QUEUED = 0;

    /** Has one: it stays, since those after it can't take effect without it. */
    private static final int SENT = 1;

    private static final int WITHDRAWN = 2;

    private static final AtomicIntegerFieldUpdater<PendingAppend> STATE =
            AtomicIntegerFieldUpdater.newUpdater(PendingAppend.class, "state");

    private volatile int state;
    private final byte[] payload;
    private final int machine;

    /** 0 until it is sent. The node's loop's. */
    private long sequence;

    /** @param machine that it is a command for, 0 for none */
    PendingAppend(byte[] payload, int machine) {
        this.payload = payload;
        this.machine = machine;
    }

    final byte[] payload() {
        return payload;
    }

    final int machine() {
        return machine;
    }

    /** What its caller waits for. */
    abstract PendingResult<?> outcome();

    /** Nothing will be heard of it. */
    final void fail(Throwable cause) {
        outcome().completeExceptionally(cause);
    }

    final long sequence() {
        return sequence;
    }

    /** Gives it a number, unless it was withdrawn. */
    final boolean send(long number) {
        if (outcome().isDone()) {
            withdraw();
        }
        if (!STATE.compareAndSet(this, QUEUED, SENT)) {
            return false;
        }
        sequence = number;
        return true;
    }

    /** Takes it back, if it was not sent yet. Called by any thread. */
    final boolean withdraw() {
        boolean isWithdrawn = STATE.compareAndSet(this, QUEUED, WITHDRAWN) || state == WITHDRAWN;
        if (isWithdrawn) {
            outcome().giveBack(); // its caller may have ended it by a way that PendingResult doesn't see
        }
        return isWithdrawn;
    }

    /** Its member takes no more, for this reason. */
    final void failUnsent(RaftException reason) {
        fail(new NotDoneException("The append was not sent: it will not be committed. " + reason.getMessage(), reason));
    }
}
