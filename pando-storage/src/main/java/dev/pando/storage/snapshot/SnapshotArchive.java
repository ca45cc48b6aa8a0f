package dev.pando.storage.snapshot;

import static dev.pando.storage.snapshot.format.CheckpointInput.BUFFER_BYTES;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.Manifest.Kind;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * A snapshot as one stream, for backups: a marker, the manifest, the checkpoint files, and then the content. Without
 * checkpoint files it is only the content, which never begins with the marker. Not thread-safe.
 */
public final class SnapshotArchive {

    private static final int MARKER = 0xff;

    private final PushbackInputStream in;
    private final Manifest manifest;

    /** Reads the beginning of an archive. */
    public SnapshotArchive(InputStream archive) throws IOException {
        in = new PushbackInputStream(archive);
        int first = in.read();
        if (first == MARKER) {
            manifest = Manifest.decode(
                    in.readNBytes(Math.max(0, Math.min(new DataInputStream(in).readInt(), Manifest.MAX_BYTES))));
        } else {
            manifest = Manifest.EMPTY;
            if (first >= 0) {
                in.unread(first);
            }
        }
    }

    /** Returns what precedes the first file. */
    static byte[] prefix(Manifest manifest) throws IOException {
        byte[] list = manifest.encode();
        return list.length == 0
                ? list
                : ByteBuffer.allocate(1 + Integer.BYTES + list.length)
                        .put((byte) MARKER)
                        .putInt(list.length)
                        .put(list)
                        .array();
    }

    public boolean hasCheckpointOf(int owner) {
        return manifest.hasCheckpointOf(owner);
    }

    /** Makes the archive a store's current snapshot. */
    public void copyTo(FileSnapshotStore store, SnapshotPoint point) throws IOException {
        try (FileSnapshotWriter writer = store.create(point, !manifest.items().isEmpty())) {
            for (Item item : manifest.items()) {
                writer.add(item, in);
            }
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                writer.write(ByteBuffer.wrap(buffer, 0, count));
            }
            writer.finish();
        }
    }

    /**
     * Unpacks the checkpoints, and returns the content.
     *
     * @param directories the directory of each state machine whose checkpoint is needed
     */
    public InputStream extract(Map<Integer, Path> directories) throws IOException {
        for (Item item : manifest.items()) {
            Path directory = directories.get(item.owner());
            if (directory == null) {
                in.skipNBytes(item.bytes());
            } else if (item.kind() == Kind.DIRECTORY) {
                Files.createDirectories(item.in(directory));
            } else {
                try (CheckedOutputStream out =
                        new CheckedOutputStream(Files.newOutputStream(item.in(directory)), new CRC32C())) {
                    for (long left = item.bytes(); left > 0; left -= BUFFER_BYTES) {
                        out.write(in.readNBytes((int) Math.min(left, BUFFER_BYTES)));
                    }
                    check(item, (int) out.getChecksum().getValue());
                }
            }
        }
        return in;
    }

    static void check(Item item, int crc) throws StorageException {
        if (crc != item.crc()) {
            throw new StorageException("The checkpoint file '" + item.path() + "' in the backup has a wrong checksum.");
        }
    }
}
