package dev.pando.storage.custom;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Records in the data directory a {@linkplain Metadata#version version} that the custom log store has reached, so that
 * an empty store or an older copy is rejected instead of making the member forget a vote. Two slots are overwritten in
 * turn, so a torn write leaves the previous version and a full disk does not matter. Not thread-safe.
 */
final class VersionFile implements AutoCloseable {
    private static final String NAME = "store-version";
    private static final int SLOTS = 2;
    private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

    private final Disk disk;
    private final Path groupFolder;
    private Disk.@Nullable File file;
    private long version;
    private int nextSlot;

    private VersionFile(Disk disk, Path groupFolder) {
        this.disk = disk;
        this.groupFolder = groupFolder;
    }

    /** Reads the file if it exists, and changes nothing. */
    static VersionFile read(Disk disk, Path groupFolder) throws IOException {
        VersionFile found = new VersionFile(disk, groupFolder);
        if (disk.exists(found.path())) {
            try (Disk.File file = disk.open(found.path())) {
                for (int slot = 0; slot < SLOTS; slot++) {
                    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
                    boolean isIntact = file.read(bytes, offsetOf(slot)) == SLOT_BYTES
                            && bytes.getInt(Long.BYTES) == Metadata.crcOf(bytes.array());
                    if (isIntact && bytes.getLong(0) > found.version) {
                        found.version = bytes.getLong(0);
                        found.nextSlot = (slot + 1) % SLOTS;
                    }
                }
            }
        }
        return found;
    }

    Path path() {
        return groupFolder.resolve(NAME);
    }

    /** Returns the recorded version; 0 if there is none. */
    long version() {
        return version;
    }

    /** Opens the file for writing, creating and preallocating it if needed. */
    void start() throws IOException {
        disk.createDirectories(groupFolder);
        Disk.File opened = disk.exists(path()) ? disk.open(path()) : disk.create(path());
        file = opened;
        long size = opened.size();
        if (size < offsetOf(SLOTS)) {
            opened.write(ByteBuffer.allocate((int) (offsetOf(SLOTS) - size)), size);
        }
        opened.sync();
        disk.syncDirectory(groupFolder);
    }

    /** Durably records a version that is durable in the store. */
    void record(long reached) throws IOException {
        if (file == null || reached == version) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES).putLong(reached);
        file.write(bytes.putInt(Metadata.crcOf(bytes.array())).flip(), offsetOf(nextSlot));
        file.sync();
        version = reached;
        nextSlot = (nextSlot + 1) % SLOTS;
    }

    private static long offsetOf(int slot) {
        return (long) slot * Disk.BLOCK_BYTES;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
