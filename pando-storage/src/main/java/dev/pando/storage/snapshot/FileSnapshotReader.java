package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Reads one snapshot file, which is not deleted until this reader is closed. Not thread-safe. */
public final class FileSnapshotReader implements SnapshotStore.Reader {
    private final SnapshotStore.Snapshot snapshot;
    private final Path path;
    private final Disk.File file;
    private final SnapshotInput input;
    private final SnapshotHeader header;
    private final CheckpointReader checkpoints;
    private final Runnable onCorrupt;
    private final Runnable onClosed;

    /** The unread part of the current chunk; null at the end of the snapshot. */
    private @Nullable ByteBuffer content = ByteBuffer.allocate(0);

    private boolean closed;

    /** The part of the archive that is being read, and the checkpoint files after it. */
    private @Nullable InputStream part;

    private Iterator<Manifest.Item> laterFiles = Collections.emptyIterator();

    FileSnapshotReader(
            SnapshotStore.Snapshot snapshot,
            Path path,
            Disk.File file,
            long group,
            CheckpointReader checkpoints,
            Runnable onCorrupt,
            Runnable onClosed)
            throws IOException {
        this.snapshot = snapshot;
        this.path = path;
        this.file = file;
        this.checkpoints = checkpoints;
        this.onCorrupt = onCorrupt;
        this.onClosed = onClosed;
        try {
            SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
            if (found.header().id() != snapshot.id() || file.size() != snapshot.fileBytes()) {
                throw new CorruptLogException(path, 0, 0, "the ID or size of the snapshot file changed unexpectedly.");
            }
            this.header = found.header();
            this.input = new SnapshotInput(file, path, found, snapshot.fileBytes());
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public SnapshotStore.Snapshot snapshot() {
        return snapshot;
    }

    public CheckpointReader checkpoints() {
        return checkpoints;
    }

    /** Makes {@link #read} return a {@link SnapshotArchive}, into heap buffers. Call it before the first read. */
    public FileSnapshotReader asArchive() throws IOException {
        includeFiles();
        part = new ByteArrayInputStream(SnapshotArchive.prefix(checkpoints.manifest));
        return this;
    }

    /** Makes {@link #read} return the checkpoint files first, and so verify them too. */
    public void includeFiles() {
        part = InputStream.nullInputStream();
        laterFiles = checkpoints.manifest.files().iterator();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        while (part != null) {
            int count = part.read(target.array(), target.arrayOffset() + target.position(), target.remaining());
            if (count >= 0) {
                target.position(target.position() + count);
                return count;
            }
            part.close();
            part = laterFiles.hasNext() ? checkpoints.open(laterFiles.next()) : null;
        }
        if (content != null && !content.hasRemaining()) {
            try {
                content = input.next();
                if (content == null) {
                    Manifest.read(file, path, header); // verifies it
                }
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
        if (position < 0 || position > snapshot.fileBytes() + checkpoints.bytes() || maxBytes < 0) {
            throw new IllegalArgumentException("Cannot read " + maxBytes + " bytes at offset " + position
                    + " of a snapshot file of " + snapshot.fileBytes() + " bytes.");
        }
        if (position >= snapshot.fileBytes()) {
            return checkpoints.piece(position - snapshot.fileBytes(), maxBytes);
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
            if (part != null) {
                part.close();
            }
        } finally {
            onClosed.run();
        }
    }
}
