package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file in which a host keeps the fleet's metadata while it replaces its replica of the metadata group.
 *
 * <p>The metadata group is the Raft group that records a fleet's hosts and groups. The old replica's state may be the
 * last record of a group's name, so it must outlast that replica. The file holds the format, the CRC32C of the content,
 * and the content. One thread at a time uses it.
 */
public record FormerMetadataFile(HostDirectory host, Disk disk, Path directory) {
    private static final String NAME = "former.metadata";
    private static final int FORMAT = 1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    public Path path() {
        return directory.resolve(NAME);
    }

    /** Returns the content; empty if there is no file. */
    public Optional<ByteBuffer> read() throws IOException {
        if (!disk.exists(path())) {
            return Optional.empty();
        }
        try (Disk.File file = disk.open(path())) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            int length = file.read(bytes, 0);
            if (length >= HEADER_BYTES && bytes.getInt(0) == FORMAT) {
                ByteBuffer content = bytes.slice(HEADER_BYTES, length - HEADER_BYTES);
                if (bytes.getInt(Integer.BYTES) == Checksum.of(bytes, HEADER_BYTES, length)) {
                    return Optional.of(content);
                }
            }
            throw new StorageException(path() + " is corrupt, or has a newer format.");
        }
    }

    /** Durably and atomically replaces the content. */
    public void write(byte[] content) throws StorageException {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.length)
                .putInt(FORMAT)
                .putInt(Checksum.of(ByteBuffer.wrap(content), 0, content.length))
                .put(content);
        host.runChange(() -> DurableFiles.replace(disk, directory, NAME, bytes.array()));
    }

    public void delete() throws StorageException {
        host.deleteInCatalog(NAME);
    }
}
