package dev.pando.storage.snapshot;

import dev.pando.storage.Scrub;
import dev.pando.storage.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One scrub pass over a snapshot. Stops early if the snapshot is superseded, because an open reader keeps the file from
 * being deleted. Not thread-safe.
 */
public final class SnapshotScrub implements Scrub {
    private static final int CHUNK_BYTES = 256 << 10;

    private final SnapshotStore snapshots;
    private final SnapshotStore.Reader reader;
    private final ByteBuffer content = ByteBuffer.allocate(64 << 10);

    private SnapshotScrub(SnapshotStore snapshots, SnapshotStore.Reader reader) {
        this.snapshots = snapshots;
        this.reader = reader;
    }

    /** Starts verifying the current snapshot. Returns null if there is none. */
    public static @Nullable Scrub open(FileSnapshotStore snapshots) throws IOException {
        SnapshotStore.Reader reader = snapshots.openToCheck();
        return reader == null ? null : new SnapshotScrub(snapshots, reader);
    }

    @Override
    public long next() throws IOException {
        long bytes = 0;
        int more = 0;
        while (bytes < CHUNK_BYTES && more >= 0 && Objects.equals(snapshots.current(), reader.snapshot())) {
            more = reader.read(content.clear());
            bytes += Math.max(0, more);
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
