package dev.pando.rocksdb;

import dev.pando.StoreMetrics;
import java.util.Optional;
import java.util.stream.LongStream;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads the metrics of a database, without waiting for its commands. Thread-safe. */
final class Monitor {
    /**
     * A write rate limit at or below this counts as a stall. A higher limit is normal: RocksDB limits writes under any
     * heavy load, at first to 16 MiB/s, and lowers the limit while compaction falls behind.
     */
    private static final long STALLED_BYTES_PER_SECOND = 1 << 20;

    private final RocksDB db;
    private final Families families;
    private final RocksErrors failures;
    private boolean isClosed;

    Monitor(RocksDB db, Families families, RocksErrors failures) {
        this.db = db;
        this.families = families;
        this.failures = failures;
    }

    synchronized Optional<StoreMetrics> metrics() {
        if (isClosed) {
            return Optional.empty();
        }
        Families.Handles handles = families.acquire();
        try {
            return Optional.of(new StoreMetrics(
                    perFamily(handles, "total-sst-files-size").sum()
                            + perFamily(handles, "total-blob-file-size").sum(),
                    perFamily(handles, "estimate-num-keys").sum(),
                    perFamily(handles, "size-all-mem-tables").sum(),
                    perFamily(handles, "block-cache-usage").max().orElse(0),
                    perFamily(handles, "estimate-pending-compaction-bytes").sum(),
                    perFamily(handles, "num-files-at-level0").max().orElse(0),
                    property("num-running-compactions"),
                    property("background-errors"),
                    property("is-write-stopped") > 0 || property("actual-delayed-write-rate") > 0));
        } finally {
            families.release(handles);
        }
    }

    /** Describes why writes make almost no progress, or returns empty if they are not stalled. */
    synchronized Optional<String> writeStall() {
        if (isClosed) {
            return Optional.empty();
        }
        if (property("is-write-stopped") > 0) {
            return describe("stopped writes");
        }
        long rate = property("actual-delayed-write-rate");
        boolean isDelayed = rate > 0;
        if (isDelayed && (rate <= STALLED_BYTES_PER_SECOND || property("background-errors") > 0)) {
            return describe("limited writes to " + rate + " bytes per second");
        }
        return Optional.empty();
    }

    private Optional<String> describe(String action) {
        return metrics()
                .map(metrics -> "RocksDB has " + action + ", with " + metrics.level0Files() + " level-0 files, "
                        + metrics.pendingCompactionBytes() + " bytes to compact and " + metrics.backgroundErrors()
                        + " failed flushes or compactions");
    }

    private long property(String name) {
        try {
            return db.getLongProperty("rocksdb." + name);
        } catch (RocksDBException e) {
            throw failures.of(e);
        }
    }

    private LongStream perFamily(Families.Handles handles, String name) {
        return handles.all().stream().mapToLong(family -> {
            try {
                return Long.parseUnsignedLong(db.getProperty(family, "rocksdb." + name));
            } catch (RocksDBException e) {
                return 0; // the family lacks the property, for example because it has no block cache
            }
        });
    }

    synchronized void close() {
        isClosed = true;
    }
}
