package dev.pando.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.StoreProvider;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Registers a {@link TransactionalMachine}. Callers use the service's own type, because they need not know its mode.
 */
record TransactionalPlacement<W, V>(StoreProvider<W, V> provider, Duration timeout)
        implements Handlers.Placement<W, V> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    @SuppressWarnings("unchecked") // a store's provider has the store's type arguments
    static <W, V> TransactionalPlacement<W, V> of(TransactionalStore<W, V> store, Service service) {
        StoreProvider<W, V> provider = (StoreProvider<W, V>) store.provider();
        ObjectMapper mapper = service.declarations().mapper();
        return new TransactionalPlacement<>(provider.withMapper(mapper).forService(service), DEFAULT_TIMEOUT);
    }

    boolean hasTable(Table<?, ?> table) {
        return provider instanceof Tables.Provider tables && tables.has(table);
    }

    @Override
    public RaftOptions register(RaftOptions options, Handlers<W, V> handlers) {
        MachineType<Command<?>, Outcome> declared = handlers.service().type();
        int version = Math.max(declared.version(), provider.lastMigration());
        MachineType<Command<?>, Outcome> type =
                new MachineType<>(declared.name(), declared.commands(), declared.results(), Evaluator.KIND, version);
        return options.machineInDirectory(type, context -> {
            EffectStore<W, V> store = provider.open(context);
            context.closeIfFactoryFails(store);
            return new TransactionalMachine<>(handlers, store, version, TimeUnit.NANOSECONDS.convert(timeout));
        });
    }
}
