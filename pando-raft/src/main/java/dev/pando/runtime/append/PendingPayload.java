package dev.pando.runtime.append;

import dev.pando.Appended;

/** A payload of one of this member's callers, who wants to know where it stands. */
public final class PendingPayload extends PendingAppend<Appended> {
    private final PendingBytesLimiter room;

    public PendingPayload(PendingBytesLimiter room, byte[] payload) {
        super(payload);
        this.room = room;
    }

    @Override
    int machine() {
        return 0;
    }

    @Override
    PendingBytesLimiter room() {
        return room;
    }
}
