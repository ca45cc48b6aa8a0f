package dev.pando.service.tables;

import dev.pando.ConcurrentQueryable;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Holds the applied rows of a service's tables, on the heap or in RocksDB. Methods without a comment are like those of
 * {@link EffectStore}. Used on the state machine thread.
 */
public interface RowStore extends AutoCloseable {
    /** Runs code on the applied rows, which are valid until it returns. */
    <T> T inspect(EffectStore.Lookup<Rows, T> lookup) throws Exception;

    /** Stores and deletes rows. */
    void write(List<Row> changes);

    /** @throws dev.pando.QuotaExceededException if the rows must not grow by this size */
    default void checkGrowth(long bytes) {}

    default void checkNewKey() {}

    /** Throws if the store itself has failed during {@link #inspect}. */
    default void requireIntact() {}

    Records records();

    default void endBatch() {}

    <T> ConcurrentQueryable.Read<T> beginRead(EffectStore.Lookup<Rows, T> query);

    Callable<Set<Path>> checkpoint(Path empty) throws IOException;

    default Optional<Usage> usage() {
        return Optional.empty();
    }

    default Optional<String> writeStall() {
        return Optional.empty();
    }

    default Optional<StoreMetrics> storeMetrics() {
        return Optional.empty();
    }

    @Override
    void close();
}
