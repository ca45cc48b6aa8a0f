package dev.pando.internal.service;

import java.util.concurrent.CompletableFuture;

/** Gives linearizable reads to a store that application threads read directly. A member implements it. Thread-safe. */
public interface AppliedBarrier {
    /**
     * Obtains a read index, and waits until the state machines have applied it. Unlike a query, it wakes no further
     * thread if they have done so already. The future may complete on the node's loop, so no application code may depend
     * on it.
     *
     * @return false if any state machine is halted or being restored, so that only a query can tell
     */
    CompletableFuture<Boolean> awaitApplied(boolean leaseSuffices);
}
