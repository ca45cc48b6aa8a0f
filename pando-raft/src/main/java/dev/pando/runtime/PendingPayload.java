package dev.pando.runtime;

import dev.pando.Appended;

/** A payload of one of this member's callers, who wants to know where it stands. */
final class PendingPayload extends PendingAppend<Appended> {
    private final PendingRoom room;

    PendingPayload(PendingRoom room, byte[] payload) {
        super(payload);
        this.room = room;
    }

    @Override
    int machine() {
        return 0;
    }

    @Override
    PendingRoom room() {
        return room;
    }
}
