package dev.pando.cli.recipes;

import dev.pando.recipes.LockHandle;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The parts of a {@link LockHandle} that a {@link LockSupervisor} uses. Tests supply their own, and so need no cluster.
 *
 * @param token the fencing token, which grows with each new holder of the lock
 * @param held tests whether the lock is held now
 * @param lost completes when the lock is lost. The handle releases what remains of the lease only after the actions
 *     attached to this future have returned
 * @param renewalFailure returns why the last renewal failed
 */
record HeldLock(
        long token, BooleanSupplier held, CompletableFuture<Void> lost, Supplier<Optional<Throwable>> renewalFailure) {
    static HeldLock of(LockHandle handle) {
        return new HeldLock(handle.token(), handle::isHeld, handle.lost(), handle::renewalFailure);
    }

    boolean isHeld() {
        return held.getAsBoolean();
    }
}
