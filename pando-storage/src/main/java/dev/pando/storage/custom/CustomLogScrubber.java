package dev.pando.storage.custom;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.SnapshotScrub;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Scrub} of a {@link CustomLog}: verifies the entries that exist when a pass begins, up to the first corrupt
 * one, and then the current snapshot. Not thread-safe.
 */
final class CustomLogScrubber implements Scrub {
    private final LogStore log;
    private final FileSnapshotStore snapshots;

    /** The next index to verify; 0 between passes. */
    private long nextIndex;

    private long lastIndex;
    private boolean isSnapshotOpened;
    private @Nullable Scrub snapshot;

    CustomLogScrubber(LogStore log, FileSnapshotStore snapshots) {
        this.log = log;
        this.snapshots = snapshots;
    }

    @Override
    public long next() throws IOException {
        if (nextIndex == 0) {
            lastIndex = log.lastIndex();
            isSnapshotOpened = false;
        }
        long from = Math.max(nextIndex, log.baseIndex() + 1);
        nextIndex = Long.MAX_VALUE; // skips the remaining entries if the read fails
        List<LogEntry> entries = log.read(from, lastIndex, CheckedStore.CHUNK_BYTES);
        if (!entries.isEmpty()) {
            nextIndex = from + entries.size();
            return Entries.bytesOf(entries);
        }
        long bytes = nextOfSnapshot();
        if (bytes == 0) {
            nextIndex = 0;
        }
        return bytes;
    }

    private long nextOfSnapshot() throws IOException {
        if (!isSnapshotOpened) {
            isSnapshotOpened = true;
            snapshot = SnapshotScrub.open(snapshots);
        }
        long bytes = 0;
        try {
            bytes = snapshot == null ? 0 : snapshot.next();
            return bytes;
        } finally {
            if (bytes == 0) {
                close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        Scrub open = snapshot;
        snapshot = null;
        if (open != null) {
            open.close();
        }
    }
}
