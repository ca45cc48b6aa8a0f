package dev.pando.rocksdb;

import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A process may have many databases, each with its own memtables. This class limits their total size: the thread whose
 * write exceeds the limit flushes the database with the largest active memtables.
 *
 * <p>RocksDB's write buffer manager cannot do this job. It would flush during a checkpoint (see {@link Flusher}), and
 * it never frees the memory of an idle database. Thread-safe.
 */
final class MemtableBudget {
    static final String PROPERTY = "pando.rocksdb.memtableBytes";
    static final MemtableBudget PROCESS = new MemtableBudget(Long.getLong(PROPERTY, 256L << 20));

    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Set<Flusher> flushers = ConcurrentHashMap.newKeySet();

    /** The next flush waits for this one, so that writers cannot outrun the disk. Guarded by this. */
    private @Nullable Flusher lastFlushed;

    MemtableBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    void register(Flusher flusher) {
        flushers.add(flusher);
    }

    void unregister(Flusher flusher) {
        flushers.remove(flusher);
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /** Called after each write, without the monitor of any flusher. */
    void enforce() {
        if (usedBytes.get() > limitBytes) {
            flushLargest();
        }
    }

    private synchronized void flushLargest() {
        if (usedBytes.get() <= limitBytes) {
            return;
        }
        try {
            if (lastFlushed != null) {
                lastFlushed.awaitFlush();
            }
            lastFlushed = Collections.max(flushers, Comparator.comparingLong(Flusher::activeBytes));
            lastFlushed.startFlush();
        } catch (RocksDBException e) {
            lastFlushed = null; // the failed database reports the error on its own next write
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
