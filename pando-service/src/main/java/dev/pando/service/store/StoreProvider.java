package dev.pando.service.store;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.MachineContext;
import dev.pando.service.Service;

/** Opens the store of a transactional service on each member. Immutable. */
public interface StoreProvider<W, V> {
    /** Returns a provider whose store encodes the application's values with the service's mapper. */
    default StoreProvider<W, V> withMapper(ObjectMapper mapper) {
        return this;
    }

    /** @throws IllegalArgumentException if the store cannot hold a service's state */
    default StoreProvider<W, V> forService(Service service) {
        return this;
    }

    /** Returns whether the store is a {@link SharedStore}. */
    default boolean isShared() {
        return false;
    }

    /** Returns the version of the last declared migration, or 0. The service has at least that version. */
    int lastMigration();

    /** Opens the store, like the factory of {@link dev.pando.RaftOptions#machineInDirectory}. */
    EffectStore<W, V> open(MachineContext context);
}
