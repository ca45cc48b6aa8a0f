package dev.pando.rocksdb;

import dev.pando.StoreMetrics;
import java.util.Optional;
import java.util.stream.LongStream;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads the metrics of a database, without waiting for its commands. Thread-safe. */
final class Monitor {
    /** RocksDB delays writes under any heavy load, at first to 16 MiB/s, and further while compaction falls behind. */
    private static final long STALLED_BYTES_PER_SECOND = 1 << 20;

    private final RocksDB db;
    private final Families families;
    private final Failures failures;
    private boolean isClosed;

    Monitor(RocksDB db, Families families, Failures failures) {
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
                    each(handles, "total-sst-files-size").sum()
                            + each(handles, "total-blob-file-size").sum(),
                    each(handles, "estimate-num-keys").sum(),
                    each(handles, "size-all-mem-tables").sum(),
                    each(handles, "block-cache-usage").max().orElse(0),
                    each(handles, "estimate-pending-compaction-bytes").sum(),
                    each(handles, "num-files-at-level0").max().orElse(0),
                    property("num-running-compactions"),
                    property("background-errors"),
                    property("is-write-stopped") > 0 || property("actual-delayed-write-rate") > 0));
        } finally {
            families.release(handles);
        }
    }

    synchronized Optional<String> writeStall() {
        if (isClosed) {
            return Optional.empty();
        }
        if (property("is-write-stopped") > 0) {
            return describe("stopped writes");
        }
        long rate = property("actual-delayed-write-rate");
        if (rate > 0 && (rate <= STALLED_BYTES_PER_SECOND || property("background-errors") > 0)) {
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

    private LongStream each(Families.Handles handles, String name) {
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
