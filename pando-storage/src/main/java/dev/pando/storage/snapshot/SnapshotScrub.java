package dev.pando.storage.snapshot;

import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One scrub pass over a snapshot. Leaves the snapshot file early if it is superseded, because an open reader keeps it
 * from being deleted. Then reads the checkpoint files that are still current. Not thread-safe.
 */
public final class SnapshotScrub implements Scrub {
    private static final int CHUNK_BYTES = 256 << 10;

    private final FileSnapshotStore snapshots;
    private final SnapshotStore.Reader reader;
    private final ByteBuffer content = ByteBuffer.allocate(64 << 10);

    private final Iterator<Manifest.Item> files;
    private boolean isContentRead;
    private InputStream file = InputStream.nullInputStream();

    private SnapshotScrub(FileSnapshotStore snapshots, FileSnapshotReader reader) {
        this.files = reader.checkpoints().manifest.files().iterator();
        this.snapshots = snapshots;
        this.reader = reader;
    }

    /** Starts verifying the current snapshot. Returns null if there is none. */
    public static @Nullable Scrub open(FileSnapshotStore snapshots) throws IOException {
        FileSnapshotReader reader = snapshots.openToCheck();
        return reader == null ? null : new SnapshotScrub(snapshots, reader);
    }

    @Override
    public long next() throws IOException {
        long bytes = isContentRead ? 0 : nextOfContent();
        if (bytes > 0) {
            return bytes;
        }
        isContentRead = true;
        reader.close();
        bytes = file.read(content.array());
        while (bytes <= 0 && files.hasNext()) {
            Manifest.Item item = files.next();
            if (snapshots.files().isCurrent(item)) {
                file.close();
                file = snapshots.files().open(item, true);
                bytes = file.read(content.array());
            }
        }
        return Math.max(0, bytes);
    }

    private long nextOfContent() throws IOException {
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
        try (reader) {
            file.close();
        }
    }
}
