package dev.pando.runtime.catalog;

import dev.pando.internal.evolution.MigrationProgress;
import dev.pando.internal.service.Evaluator;
import org.jspecify.annotations.Nullable;

/** What the catalog needs to know of this member's state machines. Called by any thread. */
public interface MachineProgress {
    /** The last index that was applied, or passed over for a halted state machine. */
    long appliedIndex();

    /** Whether a snapshot or an entry up to {@link #appliedIndex} has data of this state machine. */
    boolean hasUsed(int machine);

    /** Returns null unless the state machine is running, and has a checksum of its migrations. */
    @Nullable MigrationProgress migrationsOf(int machine);

    /** Whether this is a service on a store that is still loading, so that its migrations are unknown. */
    boolean isLoadingStore(int machine);

    /** Returns why a state machine is halted, or null if none is. */
    @Nullable String haltMessage(boolean ignoringRawEntries);

    /** Returns why this state machine is halted, or null if it is not. */
    @Nullable String haltOf(int machine);

    /** See {@link Evaluator#readyVersion}. Returns 0 unless the state machine is a running evaluator. */
    int readyVersionOf(int machine);
}
