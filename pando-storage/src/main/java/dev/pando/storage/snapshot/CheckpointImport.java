package dev.pando.storage.snapshot;

import static dev.pando.storage.snapshot.format.CheckpointInput.BUFFER_BYTES;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.Manifest.Kind;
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

/** Stores the checkpoint files of one new snapshot durably, and pins them until it is closed. Not thread-safe. */
final class CheckpointImport implements AutoCloseable {

    private final SnapshotDirectory directory;
    private final CheckpointFiles files;
    private final long snapshotId;
    private final Manifest previous;
    private final @Nullable CorruptLogException knownCorruption;
    private final List<Item> items = new ArrayList<>();

    CheckpointImport(SnapshotDirectory directory, long snapshotId) {
        this.directory = directory;
        this.files = directory.files;
        this.snapshotId = snapshotId;
        this.knownCorruption = files.sharedCorruption();
        this.previous = files.pinCurrent(this);
    }

    Manifest manifest() {
        return new Manifest(items);
    }

    void add(Checkpoint checkpoint, Runnable abortCheck) throws IOException {
        Map<String, Item> known = previous.items().stream()
                .filter(item -> item.owner() == checkpoint.owner && item.kind() == Kind.IMMUTABLE)
                .collect(Collectors.toMap(Item::path, item -> item));
        for (Map.Entry<Path, Kind> entry : checkpoint.content().entrySet()) {
            abortCheck.run();
            Path file = entry.getKey();
            String name = checkpoint.nameOf(file);
            if (entry.getValue() == Kind.DIRECTORY) {
                items.add(new Item(checkpoint.owner, name, Kind.DIRECTORY, "", 0, 0, 0));
                continue;
            }
            Checkpoint.Stamp stamp = Checkpoint.Stamp.of(file);
            Item old = entry.getValue() == Kind.IMMUTABLE ? known.get(name) : null;
            if (old != null && isLinkTo(old, file)) {
                if (stamp.modifiedNanos() != old.modifiedNanos()) {
                    files.verify(old, abortCheck);
                }
                if (stamp.bytes() != old.bytes()) {
                    throw checkpoint.changed(file);
                }
                items.add(old.modifiedAt(stamp.modifiedNanos()));
            } else if (old != null && stamp.bytes() == old.bytes() && isCopyOf(old, file, abortCheck)) {
                items.add(old.modifiedAt(0));
            } else {
                String id = "%016x%08x".formatted(snapshotId, items.size());
                files.pin(this, Set.of(id));
                boolean isLinked = directory.disk.link(file, files.pathOf(id));
                try (InputStream in = Files.newInputStream(file)) {
                    int crc = store(in, stamp.bytes(), id, isLinked, abortCheck);
                    items.add(new Item(
                            checkpoint.owner,
                            name,
                            entry.getValue(),
                            id,
                            stamp.bytes(),
                            crc,
                            isLinked ? stamp.modifiedNanos() : 0));
                }
            }
            checkpoint.checkUnchanged(file, stamp);
        }
    }

    /** Adds an item of a backup, whose content comes next in the stream. */
    void add(Item item, InputStream in) throws IOException {
        files.pin(this, Set.of(item.id()));
        if (item.kind() != Kind.DIRECTORY) {
            SnapshotArchive.check(item, store(in, item.bytes(), item.id(), false, () -> {}));
        }
        items.add(item);
    }

    private boolean isLinkTo(Item old, Path file) throws IOException {
        Path stored = files.pathOf(old.id());
        return Files.exists(stored) && Files.isSameFile(stored, file);
    }

    private boolean isCopyOf(Item old, Path file, Runnable abortCheck) throws IOException {
        try (InputStream stored = files.open(old, false);
                InputStream in = Files.newInputStream(file)) {
            for (long left = old.bytes(); left > 0; left -= BUFFER_BYTES) {
                abortCheck.run();
                if (!Arrays.equals(stored.readNBytes(BUFFER_BYTES), in.readNBytes(BUFFER_BYTES))) {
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
        try (Disk.File file = isLinked ? directory.disk.open(path) : directory.disk.create(path)) {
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

    /** The next checkpoint would link the same file, whose second fsync could succeed although its data is lost. */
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
        if (corruption != null && !corruption.equals(knownCorruption)) {
            throw new IllegalStateException(corruption.damage(), corruption);
        }
    }

    @Override
    public void close() {
        files.unpin(this);
    }
}
