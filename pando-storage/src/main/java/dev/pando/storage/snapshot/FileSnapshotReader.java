package dev.pando.storage.snapshot;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads one snapshot file, which is not deleted until this reader is closed. Not thread-safe. */
final class FileSnapshotReader implements SnapshotStore.Reader {
    private final SnapshotStore.Snapshot snapshot;
    private final Path path;
    private final Disk.File file;
    private final SnapshotInput input;
    private final Runnable onCorrupt;
    private final Runnable onClosed;

    /** The unread part of the current chunk; null at the end of the snapshot. */
    private @Nullable ByteBuffer content = ByteBuffer.allocate(0);

    private boolean closed;

    FileSnapshotReader(
            SnapshotStore.Snapshot snapshot,
            Path path,
            Disk.File file,
            long group,
            Runnable onCorrupt,
            Runnable onClosed)
            throws IOException {
        this.snapshot = snapshot;
        this.path = path;
        this.file = file;
        this.onCorrupt = onCorrupt;
        this.onClosed = onClosed;
        try {
            SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
            if (found.header().id() != snapshot.id() || file.size() != snapshot.fileBytes()) {
                throw new CorruptLogException(path, 0, 0, "the ID or size of the snapshot file changed unexpectedly.");
            }
            this.input = new SnapshotInput(file, path, found, snapshot.fileBytes());
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public SnapshotStore.Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (content != null && !content.hasRemaining()) {
            try {
                content = input.next();
            } catch (IOException e) {
                throw fail(e);
            }
        }
        ByteBuffer rest = content;
        if (rest == null) {
            return -1;
        }
        int length = Math.min(rest.remaining(), target.remaining());
        target.put(rest.slice(rest.position(), length));
        rest.position(rest.position() + length);
        return length;
    }

    @Override
    public long estimatedContentBytes() {
        return input.estimatedContentBytes();
    }

    /** Marks the snapshot as corrupt after any failed read, so that it gets replaced. */
    private StorageException fail(IOException cause) {
        onCorrupt.run();
        return SnapshotInput.readFailure(path, cause);
    }

    @Override
    public ByteBuffer piece(long position, int maxBytes) throws IOException {
        if (position < 0 || position > snapshot.fileBytes() || maxBytes < 0) {
            throw new IllegalArgumentException("Cannot read " + maxBytes + " bytes at offset " + position
                    + " of a snapshot file of " + snapshot.fileBytes() + " bytes.");
        }
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(maxBytes, snapshot.fileBytes() - position));
        try {
            file.read(chunk, position);
            if (chunk.hasRemaining()) {
                throw new CorruptLogException(path, file.size(), 0, "the file is truncated.");
            }
        } catch (IOException e) {
            throw fail(e);
        }
        return chunk.flip();
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        input.close();
        try {
            file.close();
        } finally {
            onClosed.run();
        }
    }
}
