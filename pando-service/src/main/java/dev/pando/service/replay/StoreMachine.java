package dev.pando.service.replay;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.StoreMetrics;
import dev.pando.internal.service.Migratable;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Store;
import dev.pando.service.calls.QueryCodec;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.keys.KeyTable;
import dev.pando.service.keys.StoredKeys;
import dev.pando.service.store.StoreRecords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** A service whose state and request keys are in a {@link Store}. */
public final class StoreMachine<W, V> extends ServiceMachine<W, V>
        implements FileStateMachine<Command<?>, ServiceOutcome>,
                ConcurrentQueryable<Query<?>, EncodedOutcome>,
                Migratable,
                AutoCloseable {
    private final Store<W, V> store;
    private final StoredKeys keys;

    private StoreMachine(HandlerSet<W, V> handlers, Store<W, V> store) {
        super(handlers);
        this.store = store;
        this.keys = new StoredKeys(new StoreRecords(store));
    }

    public static <W, V> StoreMachine<W, V> open(
            HandlerSet<W, V> handlers,
            Function<MachineContext, ? extends Store<W, V>> factory,
            MachineContext context) {
        Store<W, V> store =
                Objects.requireNonNull(factory.apply(context), "The factory returned null instead of a store.");
        context.closeIfFactoryFails(store);
        int version = handlers.service().type().version();
        if (store.lastMigration() > version) {
            throw new IllegalStateException("Migration " + store.lastMigration() + " would never run, because "
                    + handlers.service() + " has version " + version + ". Add .version(" + store.lastMigration()
                    + ") to the Service.");
        }
        return new StoreMachine<>(handlers, store);
    }

    @Override
    <T> T update(CommandContext context, Store.Work<W, T> work) throws Exception {
        return store.update(context, work);
    }

    @Override
    public <T> T inspect(Store.Work<V, T> work) throws Exception {
        return store.inspect(work);
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    public ConcurrentQueryable.Read<EncodedOutcome> beginRead(Query<?> query) {
        if (query instanceof QueryCodec.OfTool tool) {
            return beginBuiltIn(tool, store);
        }
        return store.beginRead(state -> run(query, state));
    }

    @Override
    protected EncodedOutcome readNow(Query<?> query) {
        return Objects.requireNonNull(ConcurrentQueryable.super.read(query));
    }

    @Override
    public OptionalInt nextMigration() {
        return store.nextMigration();
    }

    @Override
    public OptionalLong migrationChecksum() {
        return store.migrationChecksum();
    }

    @Override
    public void migrate(CommandContext context) {
        store.migrate(context);
    }

    @Override
    int schemaChecksum() {
        return store.schemaChecksum();
    }

    @Override
    public void endBatch() {
        store.endBatch();
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        return store.checkpoint(empty);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        throw new IOException("The snapshot holds this service's state from the heap, which a store cannot open."
                + " Keep the service on the heap, and copy its data to a service with another name.");
    }

    @Override
    public Optional<Boolean> hasInitialState() {
        return store.hasInitialState();
    }

    @Override
    public Optional<Boolean> mayInterruptQueries() {
        return store.mayInterruptQueries();
    }

    @Override
    public Optional<String> writeStall() {
        return store.writeStall();
    }

    @Override
    public Optional<StoreMetrics> storeMetrics() {
        return store.storeMetrics();
    }

    @Override
    public void close() {
        store.close();
    }
}
