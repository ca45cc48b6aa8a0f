package dev.pando.service.keys;

import java.util.UUID;

/** A {@link RequestKey} whose command was applied. Immutable. */
public final class UsedKey {
    public final UUID id;
    public final long fingerprint;

    /** The replicated time from which the key may be removed. */
    public final long expiryMs;

    /** The command's encoded outcome; empty if it was not kept. */
    public final byte[] outcome;

    public UsedKey(UUID id, long fingerprint, long expiryMs, byte[] outcome) {
        this.id = id;
        this.fingerprint = fingerprint;
        this.expiryMs = expiryMs;
        this.outcome = outcome;
    }

    public boolean hasOutcome() {
        return outcome.length > 0;
    }
}
