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

/**
 * Reads the {@linkplain Checkpoint checkpoint} files of one snapshot, to restore a state machine or to send them
 * elsewhere. The files stay {@linkplain CheckpointFiles pinned} until the snapshot's {@link FileSnapshotReader} is
 * closed. Not thread-safe.
 */
public final class CheckpointReader {

    /**
     * How many bytes a restore verifies of the linked files that show no sign of a change. The background scrubber
     * reads the rest, so that a start is fast.
     */
    private static final long VERIFIED_BYTES = 64 << 20;

    final Manifest manifest;
    private final Disk disk;
    private final CheckpointFiles files;

    /** The files by their offset in the concatenation of all. An empty file is hidden by the next one. */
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
        long bytesToVerify = VERIFIED_BYTES;
        for (Item item : manifest.items()) {
            if (item.owner() != owner) {
                continue;
            }
            Path target = item.in(directory);
            if (item.kind() == Kind.DIRECTORY) {
                Files.createDirectories(target);
                continue;
            }
            boolean isLinked = tryLink(item, target);
            if (!isLinked) {
                copy(item, target, abortCheck);
            } else if (LocalFiles.modifiedNanos(target) != item.modifiedNanos()) {
                // The file was received, copied or changed after its checksum was computed.
                files.verify(item, abortCheck);
                markVerified(target, item);
            } else if (item.bytes() <= bytesToVerify) {
                bytesToVerify -= item.bytes();
                files.verify(item, abortCheck);
            }
        }
    }

    /** Returns false if the file must be copied: it is mutable, cannot be linked, or has the wrong size. */
    private boolean tryLink(Item item, Path target) throws IOException {
        if (item.kind() == Kind.MUTABLE) {
            return false;
        }
        boolean isLinked = disk.link(files.pathOf(item.id()), target);
        return isLinked && Files.size(target) == item.bytes();
    }

    private void copy(Item item, Path target, Runnable abortCheck) throws IOException {
        Files.deleteIfExists(target); // a link of the wrong size
        try (CheckpointInput in = open(item);
                OutputStream out = Files.newOutputStream(target)) {
            in.copyTo(out, abortCheck);
        }
    }

    /** Gives a file the modification time that the manifest lists, so that the next restore need not verify it. */
    private static void markVerified(Path file, Item item) {
        try {
            if (item.isLinked()) {
                Files.setLastModifiedTime(file, FileTime.from(item.modifiedNanos(), TimeUnit.NANOSECONDS));
            }
        } catch (IOException e) {
            // Another user owns the file, so the next start verifies it again.
        }
    }

    /** @throws dev.pando.storage.store.CorruptLogException if any file is corrupt */
    public void verify(Runnable abortCheck) throws IOException {
        for (Item item : manifest.files()) {
            files.verify(item, abortCheck);
        }
    }

    CheckpointInput open(Item item) throws IOException {
        return files.open(item, /* bypassCache= */ false);
    }

    /** Reads from the concatenation of all files, without verification. */
    ByteBuffer piece(long offset, int maxBytes) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(maxBytes, bytes - offset));
        while (chunk.position() < chunk.capacity()) {
            long position = offset + chunk.position();
            Map.Entry<Long, Item> file = byOffset.floorEntry(position);
            long fileStart = file.getKey();
            long fileEnd = fileStart + file.getValue().bytes();
            chunk.limit((int) Math.min(chunk.capacity(), fileEnd - offset));
            try (CheckpointInput in = open(file.getValue())) {
                in.readAt(chunk, position - fileStart);
            }
        }
        return chunk.flip();
    }
}
