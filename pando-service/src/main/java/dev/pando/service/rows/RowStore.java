package dev.pando.service.rows;

import dev.pando.ConcurrentQueryable;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.OpenStore;
import java.util.List;

/** Holds the applied rows of a service's tables, on the heap or in RocksDB. Used on the state machine thread. */
public interface RowStore extends OpenStore {
    /** Runs code on the applied rows, which are valid until it returns. */
    <T> T inspect(EffectStore.Lookup<Rows, T> lookup) throws Exception;

    /** Stores and deletes rows. */
    void write(List<Row> changes);

    /** @throws dev.pando.QuotaExceededException if the rows must not grow by this size */
    default void checkGrowth(long bytes) {}

    /** Throws if the store itself has failed during {@link #inspect}. */
    default void requireIntact() {}

    @Override
    default void endBatch() {}

    /** See {@link ConcurrentQueryable#beginRead}. */
    <T> ConcurrentQueryable.Read<T> beginRead(EffectStore.Lookup<Rows, T> query);
}
