package dev.pando.runtime.statemachine.instance;

import dev.pando.MachineType;
import java.util.concurrent.CompletableFuture;

/** Submits a command that cleans up after a caller, even while the member is closing. Called by any thread. */
public interface CleanupSubmitter {
    <C> CompletableFuture<?> submitCleanup(MachineType<C, ?> type, C command);
}
