package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.format.CheckpointInput;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.Manifest.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Reads the checkpoint files of one snapshot, which stay until its reader is closed. Not thread-safe. */
public final class CheckpointReader {

    /** How much of the linked files a restore verifies anyway. The scrubber reads the rest, so that a start is fast. */
    private static final long VERIFIED_BYTES = 64 << 20;

    final Manifest manifest;
    private final Disk disk;
    private final CheckpointFiles files;

    /** The files that are not empty, by their offset in the concatenation of all. */
    private final TreeMap<Long, Item> byOffset = new TreeMap<>();

    private final long bytes;

    /** Pins the files of the current snapshot. */
    CheckpointReader(SnapshotDirectory directory) {
        this.disk = directory.disk;
        this.files = directory.files;
        this.manifest = files.pinCurrent(this);
        long offset = 0;
        for (Item item : manifest.files()) {
            byOffset.put(offset, item);
            offset += item.bytes();
        }
        this.bytes = offset;
    }

    public long bytes() {
        return bytes;
    }

    public boolean hasCheckpointOf(int owner) {
        return manifest.hasCheckpointOf(owner);
    }

    /** Links the immutable files of a state machine's checkpoint into an empty directory, and copies the others. */
    public void restore(int owner, Path directory, Runnable abortCheck) throws IOException {
        long budget = VERIFIED_BYTES;
        for (Item item : manifest.items()) {
            if (item.owner() != owner) {
                continue;
            }
            Path target = item.in(directory);
            if (item.kind() == Kind.DIRECTORY) {
                Files.createDirectories(target);
            } else if (item.kind() == Kind.MUTABLE
                    || !disk.link(files.pathOf(item.id()), target)
                    || Files.size(target) != item.bytes()) {
                Files.deleteIfExists(target);
                try (CheckpointInput in = open(item);
                        OutputStream out = Files.newOutputStream(target)) {
                    in.copyTo(out, abortCheck);
                }
            } else if (LocalFiles.modifiedNanos(target) != item.modifiedNanos()) { // received, copied or changed
                files.verify(item, abortCheck);
                markVerified(target, item);
            } else if (item.bytes() <= budget) {
                budget -= item.bytes();
                files.verify(item, abortCheck);
            }
        }
    }

    private static void markVerified(Path file, Item item) {
        try {
            if (item.modifiedNanos() != 0) {
                Files.setLastModifiedTime(file, FileTime.from(item.modifiedNanos(), TimeUnit.NANOSECONDS));
            }
        } catch (IOException e) {
            // Another user owns the file, so the next start verifies it again.
        }
    }

    /** @throws dev.pando.storage.CorruptLogException if any file is corrupt */
    public void verify(Runnable abortCheck) throws IOException {
        for (Item item : manifest.files()) {
            files.verify(item, abortCheck);
        }
    }

    CheckpointInput open(Item item) throws IOException {
        return files.open(item, false);
    }

    /** Reads from the concatenation of all files, without verification. */
    ByteBuffer piece(long offset, int maxBytes) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(maxBytes, bytes - offset));
        while (chunk.position() < chunk.capacity()) {
            Map.Entry<Long, Item> file = byOffset.floorEntry(offset + chunk.position());
            chunk.limit((int)
                    Math.min(chunk.capacity(), file.getKey() + file.getValue().bytes() - offset));
            try (CheckpointInput in = open(file.getValue())) {
                in.readAt(chunk, offset + chunk.position() - file.getKey());
            }
        }
        return chunk.flip();
    }
}
