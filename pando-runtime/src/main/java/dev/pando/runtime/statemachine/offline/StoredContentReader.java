package dev.pando.runtime.statemachine.offline;

import dev.pando.backup.ContentReader;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Reads a stopped member's snapshot and all entries after it, committed or not. Not thread-safe. */
public final class StoredContentReader implements ContentReader {
    private static final int READ_BYTES = 1 << 20;

    private final LogStore store;
    private final @Nullable FileSnapshotReader snapshot;
    private final Queue<LogEntry> batch = new ArrayDeque<>();

    /** The index of the first entry that is not in {@link #batch} yet. */
    private long nextIndex;

    public StoredContentReader(LogStore store) throws IOException {
        this.store = store;
        this.snapshot = FileSnapshotStore.of(store).open();
        this.nextIndex = snapshot().index() + 1;
    }

    @Override
    public SnapshotPoint snapshot() {
        return snapshot == null ? SnapshotPoint.NONE : snapshot.snapshot().point();
    }

    @Override
    public InputStream snapshotContent() throws IOException {
        return snapshot == null ? InputStream.nullInputStream() : SnapshotCodec.stream(snapshot.asArchive());
    }

    @Override
    public @Nullable LogEntry next() throws IOException {
        if (batch.isEmpty() && nextIndex <= store.lastIndex()) {
            batch.addAll(store.read(nextIndex, Long.MAX_VALUE, READ_BYTES));
            nextIndex += batch.size();
        }
        return batch.poll();
    }

    @Override
    public void close() throws IOException {
        if (snapshot != null) {
            snapshot.close();
        }
    }
}
