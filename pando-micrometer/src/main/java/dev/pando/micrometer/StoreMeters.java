package dev.pando.micrometer;

import dev.pando.Member;
import dev.pando.StoreMetrics;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that keeps its data in an embedded store, such as RocksDB, can report {@link StoreMetrics}. This
 * class registers a gauge for each of them. The values are NaN while the state machine reports none.
 *
 * @param machine the state machine's name
 */
record StoreMeters(MeterSet<Member> meters, String machine) {
    private static final String BYTES = "bytes";

    void register() {
        gauge(
                "pando.store.size",
                BYTES,
                "Size of the data files of the store given by the machine tag.",
                StoreMetrics::diskBytes);
        gauge(
                "pando.store.keys",
                /* unit= */ null,
                "Estimated number of keys in that store.",
                StoreMetrics::estimatedKeys);
        gauge("pando.store.memtables", BYTES, "Memory of that store's unflushed writes.", StoreMetrics::memtableBytes);
        gauge(
                "pando.store.cache",
                BYTES,
                "Memory of that store's block cache, which stores may share.",
                StoreMetrics::cacheBytes);
        gauge(
                "pando.store.compaction.pending",
                BYTES,
                "Estimated data that waits for compaction in that store.",
                StoreMetrics::pendingCompactionBytes);
        gauge(
                "pando.store.compaction.running",
                /* unit= */ null,
                "Compactions in flight in that store.",
                StoreMetrics::runningCompactions);
        gauge(
                "pando.store.level0.files",
                /* unit= */ null,
                "Highest number of level-0 files in a column family of that store.",
                StoreMetrics::level0Files);
        gauge(
                "pando.store.errors",
                /* unit= */ null,
                "Failed flushes and compactions since that store was opened.",
                StoreMetrics::backgroundErrors);
        gauge(
                "pando.store.stalled",
                /* unit= */ null,
                "1 if that store delays or stops writes, otherwise 0.",
                store -> store.isStalled() ? 1 : 0);
    }

    private void gauge(String name, @Nullable String unit, String description, ToLongFunction<StoreMetrics> value) {
        String machineName = machine; // a gauge that captured this record would hold the member strongly
        meters.tagged("machine", machineName).gauge(name, unit, description, member -> {
            StoreMetrics store = member.storeMetrics().get(machineName);
            return store == null ? Double.NaN : (double) value.applyAsLong(store);
        });
    }
}
