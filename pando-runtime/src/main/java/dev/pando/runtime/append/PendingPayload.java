package dev.pando.runtime.append;

import dev.pando.Appended;
import dev.pando.internal.argument.Payloads;

/** A {@link PendingAppend} of a payload that is for no state machine. It completes with its position in the log. */
public final class PendingPayload extends PendingAppend<Appended> {
    private final PendingBytesLimiter limiter;

    public PendingPayload(PendingBytesLimiter limiter, byte[] payload) {
        super(Payloads.copyOf(payload));
        this.limiter = limiter;
    }

    @Override
    public int machine() {
        return 0;
    }

    @Override
    PendingBytesLimiter limiter() {
        return limiter;
    }
}
