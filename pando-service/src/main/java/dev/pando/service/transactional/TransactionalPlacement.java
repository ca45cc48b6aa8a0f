package dev.pando.service.transactional;

import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.Command;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.Placement;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.StoreProvider;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Registers a {@link TransactionalMachine}. Callers use the service's own type, because they need not know its mode.
 */
public record TransactionalPlacement<W, V>(StoreProvider<W, V> provider, Duration timeout) implements Placement<W, V> {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public RaftOptions register(RaftOptions options, HandlerSet<W, V> handlers) {
        MachineType<Command<?>, ServiceOutcome> declared = handlers.service().type();
        int version = Math.max(declared.version(), provider.lastMigration());
        MachineType<Command<?>, ServiceOutcome> type =
                new MachineType<>(declared.name(), declared.commands(), declared.results(), Evaluator.KIND, version);
        return options.machineInDirectory(type, context -> {
            EffectStore<W, V> store = provider.open(context);
            context.closeIfFactoryFails(store);
            return new TransactionalMachine<>(handlers, store, version, TimeUnit.NANOSECONDS.convert(timeout));
        });
    }
}
