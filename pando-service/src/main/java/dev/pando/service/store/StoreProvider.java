package dev.pando.service.store;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.MachineContext;

/** Opens the store of a transactional service on each member. Immutable. */
public interface StoreProvider<W, V> {
    /** Returns a provider whose store encodes the application's values with the service's mapper. */
    default StoreProvider<W, V> withMapper(ObjectMapper mapper) {
        return this;
    }

    /** Returns the version of the last declared migration, or 0. The service has at least that version. */
    int lastMigration();

    /** Opens the store, like the factory of {@link dev.pando.RaftOptions#machineInDirectory}. */
    EffectStore<W, V> open(MachineContext context);
}
