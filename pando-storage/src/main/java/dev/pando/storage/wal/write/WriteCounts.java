package dev.pando.storage.wal.write;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.store.LogStore;
import java.util.List;

/** A log store's I/O counters. Updated by the log writer thread, and readable from any thread. */
public final class WriteCounts {
    private long writes; // all guarded by this
    private long syncs;
    private long hardStateSyncs;
    private long bytes;

    synchronized void wrote(List<LogEntry> entries) {
        writes++;
        bytes += Entries.bytesOf(entries);
    }

    synchronized void synced() {
        syncs++;
    }

    public synchronized void hardStateSynced() {
        hardStateSyncs++;
    }

    public synchronized LogStore.Counts counts() {
        return new LogStore.Counts(writes, syncs, hardStateSyncs, bytes);
    }
}
