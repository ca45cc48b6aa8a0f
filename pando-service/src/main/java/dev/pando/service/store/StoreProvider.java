package dev.pando.service.store;

import dev.pando.MachineContext;

/** Opens the store of a transactional service on each member. Immutable. */
public interface StoreProvider<W, V> {
    /** Returns the version of the last declared migration, or 0. The service has at least that version. */
    int lastMigration();

    /** Opens the store, like the factory of {@link dev.pando.RaftOptions#machineInDirectory}. */
    EffectStore<W, V> open(MachineContext context);
}
