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
    private final Runnable onDamaged;
    private final Runnable onClosed;

    /** The unread part of the current chunk; null at the end of the snapshot. */
    private @Nullable ByteBuffer content = ByteBuffer.allocate(0);

    private boolean done;

    FileSnapshotReader(
            SnapshotStore.Snapshot snapshot,
            Path path,
            Disk.File file,
            SnapshotHeader.Found found,
            Runnable onDamaged,
            Runnable onClosed) {
        this.snapshot = snapshot;
        this.path = path;
        this.file = file;
        this.onDamaged = onDamaged;
        this.onClosed = onClosed;
        this.input = new SnapshotInput(file, path, found, snapshot.fileBytes());
    }

    @Override
    public SnapshotStore.Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (content != null && !content.hasRemaining()) {
            content = checked(input::next);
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

    /** A read operation. */
    private interface Reading {
        @Nullable ByteBuffer read() throws IOException;
    }

    /** Runs a read. Any failure marks the snapshot as corrupt, so that it gets replaced. */
    private @Nullable ByteBuffer checked(Reading reading) throws IOException {
        try {
            return reading.read();
        } catch (StorageException e) {
            onDamaged.run();
            throw e;
        } catch (IOException e) {
            onDamaged.run();
            throw new CorruptLogException(path, 0, 0, "the disk returned a read error: " + e + ".");
        }
    }

    @Override
    public ByteBuffer piece(long position, int maxBytes) throws IOException {
        if (position < 0 || position > snapshot.fileBytes() || maxBytes < 0) {
            throw new IllegalArgumentException("Cannot read " + maxBytes + " bytes at offset " + position
                    + " of a snapshot file of " + snapshot.fileBytes() + " bytes.");
        }
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(maxBytes, snapshot.fileBytes() - position));
        checked(() -> {
            file.read(piece, position);
            if (piece.hasRemaining()) {
                throw new CorruptLogException(path, file.size(), 0, "the file is truncated.");
            }
            return null;
        });
        return piece.flip();
    }

    @Override
    public void close() throws IOException {
        if (done) {
            return;
        }
        done = true;
        input.close();
        try {
            file.close();
        } finally {
            onClosed.run();
        }
    }
}
