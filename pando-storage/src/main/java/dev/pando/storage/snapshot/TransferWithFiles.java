package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageException;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.snapshot.format.CheckpointInput;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.IncomingSnapshot;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot file, and then those of its checkpoint files that this member lacks. Finished files outlast the
 * transfer, so that a newer snapshot from the same source needs only the difference. One thread at a time uses it.
 */
final class TransferWithFiles implements SnapshotStore.Transfer {

    /** Each file costs an fsync. A chunk with thousands would outlast the source's timeout, and delay a shutdown. */
    private static final int MAX_RANGE_FILES = 64;

    private final SnapshotDirectory directory;
    private final SnapshotStore.Snapshot snapshot;
    private final SnapshotStore.Transfer head;
    private final Path headPath;
    private final Closeable discard;
    private final Function<String, Path> partPaths;

    /** Null until the snapshot file has arrived. */
    private @Nullable Manifest manifest;

    private final ArrayDeque<Missing> missing = new ArrayDeque<>();

    /** The first missing file, if it is open. */
    private Disk.@Nullable File part;

    private long partBytes;

    /** After a failure, nothing counts as received, so the chunks that are still queued are not written. */
    private boolean isDiscarded;

    private final CRC32C crc = new CRC32C();

    /** @param offset the file's offset in the transfer */
    private record Missing(Item item, long offset, Path path) {}

    /**
     * @param head receives the snapshot file
     * @param discard deletes the snapshot file. The source verifies its snapshot when it has to send that file again
     * @param partPaths names a file, by its id, while it is received
     */
    TransferWithFiles(
            SnapshotDirectory directory,
            SnapshotStore.Snapshot snapshot,
            SnapshotStore.Transfer head,
            Path headPath,
            Closeable discard,
            Function<String, Path> partPaths) {
        this.directory = directory;
        this.snapshot = snapshot;
        this.head = head;
        this.headPath = headPath;
        this.discard = discard;
        this.partPaths = partPaths;
    }

    Manifest manifest() {
        return Objects.requireNonNull(manifest);
    }

    @Override
    public long received() {
        if (isDiscarded) {
            return 0;
        }
        return missing.isEmpty() ? head.received() : missing.element().offset() + partBytes;
    }

    @Override
    public long nextRange() throws IOException {
        try {
            if (manifest == null && received() == snapshot.fileBytes()) {
                findMissing();
            }
            advance(true);
        } catch (IOException e) {
            throw failed(e);
        }
        long end = received();
        for (Missing file : missing.stream().limit(MAX_RANGE_FILES).toList()) {
            if (file.offset() > end) {
                break;
            }
            end = file.offset() + file.item().bytes();
        }
        return end - received();
    }

    private void findMissing() throws IOException {
        Manifest found;
        try (Disk.File file = directory.disk.open(headPath)) {
            found = Manifest.read(
                    file,
                    headPath,
                    SnapshotHeader.read(file, headPath, directory.group).header());
        }
        if (!found.items().isEmpty()) {
            synchronized (directory) {
                directory.checkOpen();
                directory.files.pin(this, found.ids());
                directory.files.keepForRetry(found.ids());
                directory.deleteUnusedFiles();
            }
        }
        missing.clear();
        long offset = snapshot.fileBytes();
        for (Item item : found.files()) {
            if (!directory.files.holds(item)) {
                missing.add(new Missing(item, offset, partPaths.apply(item.id())));
            }
            offset += item.bytes();
        }
        manifest = found;
    }

    @Override
    public void append(ByteBuffer chunk) throws IOException {
        if (missing.isEmpty()) {
            head.append(chunk);
            return;
        }
        int syncBytes = directory.syncBytes();
        try {
            advance(false);
            while (chunk.hasRemaining()) {
                Disk.File file = Objects.requireNonNull(part);
                long wanted = Math.min(missing.element().item().bytes() - partBytes, syncBytes - partBytes % syncBytes);
                int count = (int) Math.min(chunk.remaining(), wanted);
                file.write(chunk.slice(chunk.position(), count), partBytes);
                crc.update(chunk.slice(chunk.position(), count));
                chunk.position(chunk.position() + count);
                partBytes += count;
                if (partBytes % syncBytes == 0) {
                    file.sync();
                }
                advance(false);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Stores the files that are complete, and opens the next one. Only a new range may skip a part of it. */
    private void advance(boolean mayResume) throws IOException {
        for (Missing next = missing.peek(); next != null; next = missing.peek()) {
            Disk.File file = part != null ? part : open(next, mayResume);
            if (partBytes < next.item().bytes()) {
                return;
            }
            if ((int) crc.getValue() != next.item().crc()) {
                throw new CorruptLogException(
                        next.path(), 0, 0, "the checkpoint file '" + next.item().path() + "' has a wrong checksum.");
            }
            file.sync();
            closePart();
            directory.storeFile(next.path(), next.item(), snapshot.point());
            missing.remove();
        }
    }

    private Disk.File open(Missing next, boolean mayResume) throws IOException {
        directory.checkOpen();
        Disk.File file = directory.disk.exists(next.path())
                ? directory.disk.open(next.path())
                : directory.disk.create(next.path());
        part = file;
        // A byte after a multiple of syncBytes proves that the data before that multiple was fsynced.
        long size = mayResume ? Math.min(file.size(), next.item().bytes()) : 0;
        long durable = Math.max(0, size - 1) / directory.syncBytes() * directory.syncBytes();
        file.truncate(durable);
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(durable, CheckpointInput.BUFFER_BYTES));
        while (partBytes < durable && file.read(buffer.clear(), partBytes) > 0) {
            partBytes += buffer.position();
            crc.update(buffer.flip());
        }
        return file;
    }

    private IOException failed(IOException cause) throws IOException {
        closePart();
        if (!missing.isEmpty()) {
            directory.deleteUnfinished(missing.element().path());
        }
        if (cause instanceof DiskFullException) {
            return new StorageFullException(directory.folder, 1, cause);
        }
        missing.clear();
        isDiscarded = true;
        discard.close();
        return cause instanceof CorruptLogException corruption ? IncomingSnapshot.discarded(corruption) : cause;
    }

    @Override
    public SnapshotPoint complete() throws IOException {
        if (nextRange() > 0 || isDiscarded) {
            throw new StorageException("The snapshot is incomplete or was discarded.");
        }
        if (manifest != null && !manifest.items().isEmpty()) {
            directory.disk.syncDirectory(directory.folder);
        }
        return head.complete();
    }

    private void closePart() throws IOException {
        Disk.File open = part;
        part = null;
        partBytes = 0;
        crc.reset();
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        directory.files.unpin(this);
        try (head) {
            closePart();
            if (!missing.isEmpty()
                    && SnapshotNames.isUnfinished(missing.element().path().toString())) {
                directory.deleteUnfinished(missing.element().path());
            }
        }
    }
}
