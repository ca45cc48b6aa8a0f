package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.CheckpointInput;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.IncomingSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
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
 * Receives a snapshot that may have {@linkplain Checkpoint checkpoint} files from another member.
 *
 * <p>The source offers one sequence of bytes: the snapshot file, called the <i>head</i>, and then each checkpoint file.
 * The head ends with the {@link Manifest}, from which this class finds the files that this member lacks. The caller
 * then alternates between {@link #nextRange}, which skips to the next adjacent missing files, and {@link #append}.
 *
 * <p>The file being received, the <i>part</i>, has a temporary name until it is verified and fsynced. Finished files
 * outlast the transfer, so that a newer snapshot from the same source needs only the difference. One thread at a time
 * uses an instance.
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

    /** The files still to receive, in the order of their offsets. */
    private final ArrayDeque<Missing> missing = new ArrayDeque<>();

    /** The first missing file, if it is open. */
    private Disk.@Nullable File part;

    /** How many bytes of the part are written, and included in {@link #crc}. */
    private long partBytes;

    /** After a failure, nothing counts as received, so the chunks that are still queued are not written. */
    private boolean isDiscarded;

    private final CRC32C crc = new CRC32C();

    /**
     * A checkpoint file that this member lacks.
     *
     * @param offset the file's offset in the transfer
     * @param path the file's temporary path
     */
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
            advance(/* mayResume= */ true);
        } catch (IOException e) {
            throw cleanUpAfter(e);
        }
        return endOfRange() - received();
    }

    /** Returns the offset at which the next run of adjacent missing files ends. */
    private long endOfRange() {
        long end = received();
        for (Missing file : missing.stream().limit(MAX_RANGE_FILES).toList()) {
            if (file.offset() > end) {
                break;
            }
            end = file.offset() + file.item().bytes();
        }
        return end;
    }

    private void findMissing() throws IOException {
        Manifest found;
        try (Disk.File file = directory.disk.open(headPath)) {
            SnapshotHeader header =
                    SnapshotHeader.read(file, headPath, directory.group).header();
            found = Manifest.read(file, headPath, header);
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
            boolean isStored = directory.files.verifyStoredCopy(item);
            if (!isStored) {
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
        try {
            advance(/* mayResume= */ false);
            while (chunk.hasRemaining()) {
                writeToPart(chunk);
                advance(/* mayResume= */ false);
            }
        } catch (IOException e) {
            throw cleanUpAfter(e);
        }
    }

    /** Consumes a chunk up to the end of the part, or up to the part's next fsync. */
    private void writeToPart(ByteBuffer chunk) throws IOException {
        Disk.File file = Objects.requireNonNull(part);
        int syncBytes = directory.syncBytes();
        long bytesUntilEnd = missing.element().item().bytes() - partBytes;
        long bytesUntilSync = syncBytes - partBytes % syncBytes;
        int count = (int) Math.min(chunk.remaining(), Math.min(bytesUntilEnd, bytesUntilSync));
        file.write(chunk.slice(chunk.position(), count), partBytes);
        crc.update(chunk.slice(chunk.position(), count));
        chunk.position(chunk.position() + count);
        partBytes += count;
        if (partBytes % syncBytes == 0) {
            file.sync();
        }
    }

    /**
     * Stores the files that are complete, and opens the next one.
     *
     * @param mayResume whether to keep what an interrupted transfer has left of the next file. False within a range,
     *     because the source then sends the file from its start
     */
    private void advance(boolean mayResume) throws IOException {
        while (!missing.isEmpty()) {
            Missing next = missing.element();
            Disk.File file = part;
            if (file == null) {
                file = openPart(next, mayResume);
            }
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

    private Disk.File openPart(Missing next, boolean mayResume) throws IOException {
        directory.checkOpen();
        Disk.File file;
        if (directory.disk.exists(next.path())) {
            file = directory.disk.open(next.path());
        } else {
            file = directory.disk.create(next.path());
        }
        part = file;
        long keptBytes = mayResume ? durableBytes(file, next.item()) : 0;
        file.truncate(keptBytes);
        checksumKeptBytes(file, keptBytes);
        return file;
    }

    /** A part is fsynced at each multiple of {@code syncBytes}, so any later byte proves that this fsync completed. */
    private long durableBytes(Disk.File file, Item item) throws IOException {
        long size = Math.min(file.size(), item.bytes());
        long lastOffset = Math.max(0, size - 1);
        return lastOffset - lastOffset % directory.syncBytes();
    }

    /** Reads the start of a resumed part, to bring {@link #crc} and {@link #partBytes} up to date. */
    private void checksumKeptBytes(Disk.File file, long keptBytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(keptBytes, CheckpointInput.BUFFER_BYTES));
        while (partBytes < keptBytes) {
            buffer.clear();
            int count = file.read(buffer, partBytes);
            if (count <= 0) {
                return;
            }
            partBytes += buffer.position();
            crc.update(buffer.flip());
        }
    }

    /**
     * Deletes the part, and returns the exception to throw. After a full disk, the transfer can continue later. Any
     * other failure also discards the head.
     */
    private IOException cleanUpAfter(IOException cause) throws IOException {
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
        long missingBytes = nextRange();
        if (missingBytes > 0 || isDiscarded) {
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
            // No later transfer can resume a part that is named as an unfinished file. Any other part is kept.
            if (!missing.isEmpty()
                    && SnapshotNames.isUnfinished(missing.element().path().toString())) {
                directory.deleteUnfinished(missing.element().path());
            }
        }
    }
}
