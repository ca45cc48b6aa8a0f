package dev.pando.storage.snapshot;

import static dev.pando.storage.snapshot.format.CheckpointInput.BUFFER_BYTES;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.Manifest.Kind;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores the files of one new snapshot durably. They come from the state machines' {@link Checkpoint}s, or from a
 * backup.
 *
 * <p>An immutable file that the previous snapshot already has is reused. Any other file of a checkpoint is hard-linked
 * if the disk allows that, and otherwise copied. All are {@linkplain CheckpointFiles pinned} until this object is
 * closed. Each {@link FileSnapshotWriter} has one instance. Not thread-safe.
 */
final class CheckpointImport implements AutoCloseable {

    private final SnapshotDirectory directory;
    private final CheckpointFiles files;
    private final long snapshotId;
    private final Manifest previous;
    private final @Nullable CorruptLogException corruptionAtStart;
    private final List<Item> items = new ArrayList<>();

    CheckpointImport(SnapshotDirectory directory, long snapshotId) {
        this.directory = directory;
        this.files = directory.files;
        this.snapshotId = snapshotId;
        this.corruptionAtStart = files.sharedCorruption();
        this.previous = files.pinCurrent(this);
    }

    Manifest manifest() {
        return new Manifest(items);
    }

    /**
     * Adds everything in a state machine's completed checkpoint.
     *
     * @param abortCheck runs for every file and block, and ends the import by throwing
     */
    void add(Checkpoint checkpoint, Runnable abortCheck) throws IOException {
        Map<String, Item> reusableByName = previous.items().stream()
                .filter(item -> item.owner() == checkpoint.owner && item.kind() == Kind.IMMUTABLE)
                .collect(Collectors.toMap(Item::path, item -> item));
        for (Map.Entry<Path, Kind> entry : checkpoint.content().entrySet()) {
            abortCheck.run();
            Path file = entry.getKey();
            Kind kind = entry.getValue();
            String name = checkpoint.nameOf(file);
            if (kind == Kind.DIRECTORY) {
                items.add(Item.directory(checkpoint.owner, name));
                continue;
            }
            Checkpoint.Stamp stamp = Checkpoint.Stamp.of(file);
            Item old = reusableByName.get(name);
            Item item = null;
            if (kind == Kind.IMMUTABLE && old != null) {
                item = tryReuse(old, checkpoint, file, stamp, abortCheck);
            }
            if (item == null) {
                item = storeNew(kind, checkpoint, file, stamp, abortCheck);
            }
            items.add(item);
            checkpoint.checkUnchanged(file, stamp);
        }
    }

    /** Adds an item of a backup, whose content comes next in the stream. */
    void add(Item item, InputStream in) throws IOException {
        files.pin(this, Set.of(item.id()));
        if (item.kind() != Kind.DIRECTORY) {
            int crc = store(in, item.bytes(), item.id(), /* isLinked= */ false, () -> {});
            SnapshotArchive.check(item, crc);
        }
        items.add(item);
    }

    /** Returns an item that refers to the previous snapshot's file of the same name; null if the files differ. */
    private @Nullable Item tryReuse(
            Item old, Checkpoint checkpoint, Path file, Checkpoint.Stamp stamp, Runnable abortCheck)
            throws IOException {
        if (isLinkTo(old, file)) {
            if (stamp.modifiedNanos() != old.modifiedNanos()) {
                files.verify(old, abortCheck); // the state machine may have written to the shared file
            }
            if (stamp.bytes() != old.bytes()) {
                throw checkpoint.changed(file);
            }
            return old.modifiedAt(stamp.modifiedNanos());
        }
        if (stamp.bytes() == old.bytes() && isCopyOf(old, file, abortCheck)) {
            return old.modifiedAt(Item.NOT_LINKED);
        }
        return null;
    }

    /** Links or copies a file under a new id. */
    private Item storeNew(Kind kind, Checkpoint checkpoint, Path file, Checkpoint.Stamp stamp, Runnable abortCheck)
            throws IOException {
        String id = "%016x%08x".formatted(snapshotId, items.size());
        files.pin(this, Set.of(id));
        boolean isLinked = directory.disk.link(file, files.pathOf(id));
        long modifiedNanos = isLinked ? stamp.modifiedNanos() : Item.NOT_LINKED;
        try (InputStream in = Files.newInputStream(file)) {
            int crc = store(in, stamp.bytes(), id, isLinked, abortCheck);
            return new Item(checkpoint.owner, checkpoint.nameOf(file), kind, id, stamp.bytes(), crc, modifiedNanos);
        }
    }

    private boolean isLinkTo(Item old, Path file) throws IOException {
        Path stored = files.pathOf(old.id());
        return Files.exists(stored) && Files.isSameFile(stored, file);
    }

    private boolean isCopyOf(Item old, Path file, Runnable abortCheck) throws IOException {
        try (InputStream stored = files.open(old, /* bypassCache= */ false);
                InputStream in = Files.newInputStream(file)) {
            for (long left = old.bytes(); left > 0; left -= BUFFER_BYTES) {
                abortCheck.run();
                byte[] storedBlock = stored.readNBytes(BUFFER_BYTES);
                byte[] newBlock = in.readNBytes(BUFFER_BYTES);
                if (!Arrays.equals(storedBlock, newBlock)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Copies a file unless it is linked, and fsyncs it. Returns its checksum. */
    private int store(InputStream in, long bytes, String id, boolean isLinked, Runnable abortCheck) throws IOException {
        Path path = files.pathOf(id);
        CRC32C crc = new CRC32C();
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, bytes)];
        try (Disk.File file = openTarget(path, isLinked)) {
            for (long position = 0; position < bytes; position += buffer.length) {
                abortCheck.run();
                int count = in.readNBytes(buffer, 0, (int) Math.min(buffer.length, bytes - position));
                crc.update(buffer, 0, count);
                if (!isLinked) {
                    file.write(ByteBuffer.wrap(buffer, 0, count), position);
                    if ((position + count) % SnapshotDirectory.MAX_SYNC_BYTES == 0) {
                        file.sync();
                    }
                }
            }
            sync(file, path, isLinked);
        }
        return (int) crc.getValue();
    }

    private Disk.File openTarget(Path path, boolean isLinked) throws IOException {
        if (isLinked) {
            return directory.disk.open(path);
        }
        return directory.disk.create(path);
    }

    /**
     * Fsyncs a stored file. For a linked file, any failure becomes a {@link StorageException}, because a retry is not
     * safe: the next checkpoint would link the same file, whose second fsync could succeed although its data is lost.
     */
    private static void sync(Disk.File file, Path path, boolean isLinked) throws IOException {
        try {
            file.sync();
        } catch (IOException e) {
            throw isLinked ? new StorageException("The fsync of " + path + " failed: " + e + ".", e) : e;
        }
    }

    /** Rejects a checkpoint whose state machine may have read a corrupt file in the meantime. */
    void checkNoNewCorruption() {
        CorruptLogException corruption = files.sharedCorruption();
        if (corruption != null && !corruption.equals(corruptionAtStart)) {
            throw new IllegalStateException(corruption.damage(), corruption);
        }
    }

    @Override
    public void close() {
        files.unpin(this);
    }
}
