package dev.pando.storage.snapshot.format;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.store.CorruptLogException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists the checkpoint files that belong to a snapshot. Immutable.
 *
 * <p>A state machine with its own files contributes a directory, its <i>checkpoint</i>, to a snapshot. Those files are
 * stored beside the snapshot file, which only lists them. The list follows the end marker of a snapshot file in format
 * 2.
 *
 * <p>A file has a random id and a CRC32C instead of a content hash. Hashing would compete with the store for the CPU,
 * and find no more duplicates, because members' files differ.
 */
public record Manifest(List<Item> items) {

    public static final Manifest EMPTY = new Manifest(List.of());
    public static final int MAX_BYTES = 64 << 20;

    /** The manifest's length and checksum, with which the file ends. */
    private static final int FOOTER_BYTES = 8;

    /** The positions of the constants are stored. */
    public enum Kind {
        DIRECTORY,
        /** A file that the state machine may change, so a restore must copy it. */
        MUTABLE,
        /** A file that never changes, so snapshots and the state machine can share it through hard links. */
        IMMUTABLE
    }

    /**
     * A file or directory of a checkpoint.
     *
     * @param owner the id of the state machine
     * @param path relative to the checkpoint, with slashes; empty for the checkpoint's own directory
     * @param id names the stored file. It is unique to the content, and the same on every member that has a copy
     * @param modifiedNanos the modification time at which a linked file had this checksum, or {@link #NOT_LINKED}
     */
    public record Item(int owner, String path, Kind kind, String id, long bytes, int crc, long modifiedNanos) {

        /** The {@code modifiedNanos} of an item that was not stored as a hard link. */
        public static final long NOT_LINKED = 0;

        public static Item directory(int owner, String path) {
            return new Item(owner, path, Kind.DIRECTORY, /* id= */ "", /* bytes= */ 0, /* crc= */ 0, NOT_LINKED);
        }

        /** Returns whether the member that took the snapshot stored the file as a hard link. */
        public boolean isLinked() {
            return modifiedNanos != NOT_LINKED;
        }

        public Item modifiedAt(long nanos) {
            return new Item(owner, path, kind, id, bytes, crc, nanos);
        }

        /** Returns the item's place in a directory. */
        public Path in(Path directory) throws StorageException {
            Path place = directory.resolve(path);
            if (!place.normalize().startsWith(directory.normalize())) {
                throw new StorageException("The snapshot lists a file outside its checkpoint: " + path);
            }
            return place;
        }
    }

    public Manifest {
        items = List.copyOf(items);
    }

    /** Returns the items other than directories, in the order in which they are transferred. */
    public List<Item> files() {
        return items.stream().filter(item -> item.kind() != Kind.DIRECTORY).toList();
    }

    public Set<String> ids() {
        return files().stream().map(Item::id).collect(Collectors.toSet());
    }

    public boolean hasCheckpointOf(int owner) {
        return items.stream().anyMatch(item -> item.owner() == owner);
    }

    public long bytes(Predicate<Item> which) {
        return items.stream().filter(which).mapToLong(Item::bytes).sum();
    }

    public byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Item item : items) {
            out.writeInt(item.owner());
            out.writeUTF(item.path());
            out.writeByte(
                    switch (item.kind()) {
                        case DIRECTORY -> 0;
                        case MUTABLE -> 1;
                        case IMMUTABLE -> 2;
                    });
            out.writeUTF(item.id());
            out.writeLong(item.bytes());
            out.writeInt(item.crc());
            out.writeLong(item.modifiedNanos());
        }
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalStateException(
                    "The list of the checkpoints' " + items.size() + " files exceeds 64 MiB. Use fewer, larger files.");
        }
        return bytes.toByteArray();
    }

    public static Manifest decode(byte[] bytes) throws StorageException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        List<Item> items = new ArrayList<>();
        try {
            while (in.available() > 0) {
                items.add(readItem(in));
            }
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new StorageException("Item " + items.size() + " of the snapshot's list of files is invalid: " + e, e);
        }
        return new Manifest(items);
    }

    private static Item readItem(DataInputStream in) throws IOException {
        int owner = in.readInt();
        String path = in.readUTF();
        Kind kind = Kind.values()[in.readUnsignedByte()];
        String id = in.readUTF();
        long bytes = in.readLong();
        int crc = in.readInt();
        long modifiedNanos = in.readLong();
        if (bytes < 0 || !id.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IOException("invalid size or id");
        }
        return new Item(owner, path, kind, id, bytes, crc, modifiedNanos);
    }

    /** Returns the bytes with which the snapshot file ends: the manifest and its footer. */
    ByteBuffer asTrailer(long snapshotId) throws IOException {
        byte[] bytes = encode();
        return ByteBuffer.allocate(bytes.length + FOOTER_BYTES)
                .put(bytes)
                .putInt(bytes.length)
                .putInt(crc(bytes, snapshotId))
                .flip();
    }

    /** Reads the manifest of a snapshot file; {@link #EMPTY} if its header announces none. */
    public static Manifest read(Disk.File file, Path path, SnapshotHeader header) throws IOException {
        if (!header.hasFiles()) {
            return EMPTY;
        }
        long end = file.size() - FOOTER_BYTES;
        ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES);
        file.read(footer, end);
        int length = footer.getInt(0);
        if (length > 0 && length <= Math.min(end, MAX_BYTES)) {
            byte[] bytes = new byte[length];
            file.read(ByteBuffer.wrap(bytes), end - length);
            if (footer.getInt(Integer.BYTES) == crc(bytes, header.id())) {
                return decode(bytes);
            }
        }
        throw new CorruptLogException(
                path, end, 0, "the list of checkpoint files is truncated or has a wrong checksum.");
    }

    private static int crc(byte[] bytes, long snapshotId) {
        return new Checksum()
                .add(snapshotId)
                .add(ByteBuffer.wrap(bytes), 0, bytes.length)
                .value();
    }
}
