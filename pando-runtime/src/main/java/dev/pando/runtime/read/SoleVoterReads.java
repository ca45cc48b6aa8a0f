package dev.pando.runtime.read;

import dev.pando.core.RaftCore;

/**
 * Gives the read index of a cluster with one voter to the reader's own thread, which saves two thread switches. The
 * node's loop updates it before any message or entry of a {@code Ready} leaves, so it covers all that anyone has seen.
 */
public final class SoleVoterReads {
    /** The result of {@link #index} if a read must ask the node's loop. */
    public static final long NONE = 0;

    private volatile long index = NONE;

    /** @param mustWait whether reads must wait for another reason, or the member has stopped */
    public void update(RaftCore core, boolean mustWait) {
        index = core.isSelfConfirming() && !mustWait ? core.commitIndex() : NONE;
    }

    /** Called by any thread. */
    public long index() {
        return index;
    }
}
