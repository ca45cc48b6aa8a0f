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

/** A snapshot that is read; its file stays until this is closed. For one thread. */
final class FileSnapshotReader implements SnapshotStore.Reader {
    private final SnapshotStore.Snapshot snapshot;
    private final Path path;
    private final Disk.File file;
    private final SnapshotInput input;
    private final Runnable onDamaged;
    private final Runnable onClosed;

    /** What is left of the chunk that was read last; null at the end. */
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

    /** Reads something. */
    private interface Reading {
        @Nullable ByteBuffer read() throws IOException;
    }

    /** What can't be read is damaged, and another snapshot has to take the place of this one. */
    private @Nullable ByteBuffer checked(Reading reading) throws IOException {
        try {
            return reading.read();
        } catch (StorageException e) {
            onDamaged.run();
            throw e;
        } catch (IOException e) {
            onDamaged.run();
            throw new CorruptLogException(path, 0, 0, "the disk can't read what is there: " + e + ".");
        }
    }

    @Override
    public ByteBuffer piece(long position, int maxBytes) throws IOException {
        if (position < 0 || position > snapshot.fileBytes() || maxBytes < 0) {
            throw new IllegalArgumentException("There is no piece of " + maxBytes + " bytes at " + position
                    + " of a file of " + snapshot.fileBytes() + ".");
        }
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(maxBytes, snapshot.fileBytes() - position));
        checked(() -> {
            file.read(piece, position);
            if (piece.hasRemaining()) {
                throw new CorruptLogException(path, file.size(), 0, "the file was cut off.");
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
