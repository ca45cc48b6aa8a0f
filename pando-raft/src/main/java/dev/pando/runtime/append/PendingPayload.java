package dev.pando.runtime.append;

import dev.pando.Appended;

/** A local caller's raw append, which completes with its position in the log. */
public final class PendingPayload extends PendingAppend<Appended> {
    private final PendingBytesLimiter room;

    public PendingPayload(PendingBytesLimiter room, byte[] payload) {
        super(payload);
        this.room = room;
    }

    @Override
    public int machine() {
        return 0;
    }

    @Override
    PendingBytesLimiter room() {
        return room;
    }
}
