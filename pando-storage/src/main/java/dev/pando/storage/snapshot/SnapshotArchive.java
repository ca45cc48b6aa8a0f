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
 * Reads a snapshot in the form in which a backup holds it: as one stream. Not thread-safe.
 *
 * <p>A snapshot consists of the bytes that were written to it as a stream, its <i>content</i>, and of any
 * {@linkplain Checkpoint checkpoint} files. The archive has a marker byte, the length of the {@link Manifest}, the
 * manifest, the files, and then the content. Without checkpoint files it is only the content, which never begins with
 * the marker.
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
            int statedLength = new DataInputStream(in).readInt();
            int length = Math.max(0, Math.min(statedLength, Manifest.MAX_BYTES));
            manifest = Manifest.decode(in.readNBytes(length));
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
        if (list.length == 0) {
            return list;
        }
        return ByteBuffer.allocate(1 + Integer.BYTES + list.length)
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
        boolean hasFiles = !manifest.items().isEmpty();
        try (FileSnapshotWriter writer = store.create(point, hasFiles)) {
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
                extractFile(item, item.in(directory));
            }
        }
        return in;
    }

    private void extractFile(Item item, Path target) throws IOException {
        CRC32C crc = new CRC32C();
        try (CheckedOutputStream out = new CheckedOutputStream(Files.newOutputStream(target), crc)) {
            for (long left = item.bytes(); left > 0; left -= BUFFER_BYTES) {
                byte[] block = in.readNBytes((int) Math.min(left, BUFFER_BYTES));
                out.write(block);
            }
            check(item, (int) crc.getValue());
        }
    }

    static void check(Item item, int crc) throws StorageException {
        if (crc != item.crc()) {
            throw new StorageException("The checkpoint file '" + item.path() + "' in the backup has a wrong checksum.");
        }
    }
}
