package dev.pando.service;

import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.service.rows.HeapBudget;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.service.values.JsonType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/** The store of one member's tables, without the member. */
final class OpenTables implements AutoCloseable, Attempt {
    EffectStore<Transaction, ReadTransaction> store;
    long maxChangeBytes = Long.MAX_VALUE;

    /** For the next restart, and for the members that this one adds. */
    HeapBudget findingsBudget = HeapBudget.INDEX_FINDINGS;

    private final Path root;
    private List<OpenTables> members = new ArrayList<>(List.of(this));
    private final List<byte[]> batch = new ArrayList<>();

    /** @param isRestored whether the directory holds a checkpoint, which RocksDB then guards against changes */
    private record Context(Path directory, AtomicBoolean isRestored) implements MachineContext {
        @Override
        public Optional<String> group() {
            return Optional.empty();
        }

        @Override
        public Optional<Set<Path>> changesToCheckpoint() {
            return isRestored.get() ? Optional.of(Set.of()) : Optional.empty();
        }
    }

    OpenTables(Path root, Tables tables) throws IOException {
        this.root = root;
        open(tables, Files.createTempDirectory(root, "store"), false);
    }

    private void open(Tables tables, Path directory, boolean isRestored) {
        var provider = (Tables.Provider) ((Tables.Provider) tables.provider()).withMapper(JsonType.newMapper());
        Context context = new Context(directory, new AtomicBoolean(isRestored));
        store = provider.open(context, findingsBudget);
        context.isRestored.set(false);
    }

    /** Records this release's shapes, as a leader does before its first batch. */
    void lead() {
        batch.addAll(store.upkeep(Integer.MAX_VALUE, /* protocolLevel= */ 7));
        commit();
    }

    void evaluate(EffectStore.Update<Transaction> handler) throws Exception {
        batch.add(store.evaluate(this, handler));
    }

    void discard() {
        store.rollBack();
        batch.clear();
    }

    void commit() {
        store.rollBack();
        for (OpenTables member : members) {
            batch.stream().filter(changes -> changes.length > 0).forEach(changes -> member.store.apply(changes, 0));
            member.store.endBatch();
        }
        batch.clear();
    }

    /** Returns the other members of this one's cluster. */
    List<OpenTables> peers() {
        return members.stream().filter(member -> member != this).toList();
    }

    /** Starts another member of the same cluster, from this one's checkpoint. */
    OpenTables addMember(Tables tables) throws Exception {
        OpenTables added = new OpenTables(root, tables);
        Path checkpoint = Files.createTempDirectory(root, "store");
        store.checkpoint(checkpoint).call();
        added.findingsBudget = findingsBudget;
        added.restartFrom(checkpoint, tables);
        added.members = members;
        members.add(added);
        return added;
    }

    void run(EffectStore.Update<Transaction> handler) throws Exception {
        evaluate(handler);
        commit();
    }

    <T> T read(EffectStore.Lookup<ReadTransaction, T> query) throws Exception {
        try (ConcurrentQueryable.Read<T> read = store.beginRead(query)) {
            return read.run();
        }
    }

    /** Restarts from a checkpoint, possibly with another release's tables. */
    void restart(Tables tables) throws Exception {
        Path checkpoint = Files.createTempDirectory(root, "store");
        store.checkpoint(checkpoint).call();
        restartFrom(checkpoint, tables);
    }

    void restartFrom(Path checkpoint, Tables tables) {
        store.close();
        open(tables, checkpoint, true);
    }

    @Override
    public int protocolLevel() {
        return 6;
    }

    @Override
    public long dateMs() {
        return 0;
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(0);
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void checkLimits(long changeBytes) {
        if (changeBytes > maxChangeBytes) {
            throw new CommandRejectedException("too large");
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
