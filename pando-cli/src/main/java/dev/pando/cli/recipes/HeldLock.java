package dev.pando.cli.recipes;

import dev.pando.recipes.LockHandle;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * What a {@link LockSupervisor} needs of a {@link LockHandle}.
 *
 * @param held tells whether the lock is held now
 * @param lost completes when the lock is lost. The handle releases the lock when the dependent actions have returned
 */
record HeldLock(long token, BooleanSupplier held, CompletableFuture<Void> lost) {
    static HeldLock of(LockHandle handle) {
        return new HeldLock(handle.token(), handle::isHeld, handle.lost());
    }

    boolean isHeld() {
        return held.getAsBoolean();
    }
}
