package dev.pando.storage.snapshot.transfer;

import dev.pando.storage.Disk;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint file of a snapshot transfer. It identifies the snapshot, and holds two alternately written records,
 * called marks, of how many bytes are durable. A mark is written after the fsync that it describes, so any mark that
 * reaches the disk is true. Not thread-safe; {@link IncomingSnapshot} guards it.
 */
public final class TransferCheckpoint implements AutoCloseable {
    private static final int FORMAT = 1;
    private static final long MAGIC = 0x50414e444f494e43L; // "PANDOINC"

    private static final int FORMAT_AT = 8;
    private static final int LENGTH_AT = 12;
    private static final int CRC_AT = 16;
    private static final int HEADER_LENGTH_AT = 20;
    private static final int GROUP_AT = 24;
    private static final int FILE_BYTES_AT = 32;
    private static final int INDEX_AT = 40;
    private static final int HEADER_AT = 48;
    private static final int MAX_BYTES = 65 << 20;

    private static final int MARKS = 2;
    private static final int MARK_BYTES = 16;
    private static final int MARK_NUMBER_AT = 8;
    private static final int MARK_CRC_AT = 12;

    private final Disk.File file;
    private final long id;
    private final int marksAt;
    private int lastMark;
    private long durable;

    private TransferCheckpoint(Disk.File file, long id, int marksAt) {
        this.file = file;
        this.id = id;
        this.marksAt = marksAt;
    }

    /** Returns the number of bytes of the snapshot file that are fsynced. */
    long durable() {
        return durable;
    }

    /** Creates and fsyncs the file. The caller must fsync the directory. */
    static TransferCheckpoint create(Disk disk, Path path, SnapshotHeader header, long fileBytes) throws IOException {
        ByteBuffer prefix = encode(header, fileBytes);
        int length = prefix.capacity();
        ByteBuffer contents =
                ByteBuffer.allocate(length + MARKS * MARK_BYTES).put(prefix).clear();
        Disk.File file = disk.create(path);
        try {
            file.write(contents, 0);
            file.sync();
            return new TransferCheckpoint(file, header.id(), length);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Opens the file if it describes exactly this snapshot; otherwise returns null. */
    static @Nullable TransferCheckpoint open(Disk disk, Path path, SnapshotHeader header, long fileBytes)
            throws IOException {
        ByteBuffer prefix = encode(header, fileBytes);
        Disk.File file;
        try {
            file = disk.open(path);
        } catch (NoSuchFileException e) {
            return null;
        }
        boolean matches = false;
        try {
            ByteBuffer found = ByteBuffer.allocate(prefix.capacity());
            matches = file.read(found, 0) == prefix.capacity() && found.clear().equals(prefix);
            if (!matches) {
                return null;
            }
            TransferCheckpoint checkpoint = new TransferCheckpoint(file, header.id(), prefix.capacity());
            checkpoint.readMarks();
            return checkpoint;
        } catch (IOException e) {
            matches = false;
            return null; // read error
        } finally {
            if (!matches) {
                file.close();
            }
        }
    }

    /**
     * Returns the index of the snapshot that a checkpoint file describes; 0 if the file is corrupt, unreadable or
     * belongs to another group.
     *
     * @throws UnknownFormatException if the file has a newer format
     */
    public static long indexIn(Disk disk, Path path, long group) throws IOException {
        try (Disk.File file = disk.open(path)) {
            ByteBuffer start = ByteBuffer.allocate(HEADER_AT);
            if (file.read(start, 0) < HEADER_AT || start.getLong(0) != MAGIC) {
                return 0;
            }
            int length = start.getInt(LENGTH_AT);
            if (length < HEADER_AT || length > Math.min(file.size(), MAX_BYTES)) {
                return 0;
            }
            ByteBuffer prefix = ByteBuffer.allocate(length);
            if (file.read(prefix, 0) < length || prefix.getInt(CRC_AT) != Checksum.ofBlock(prefix, CRC_AT, length)) {
                return 0;
            }
            if (prefix.getInt(FORMAT_AT) != FORMAT) {
                throw new UnknownFormatException(path, Integer.toUnsignedString(prefix.getInt(FORMAT_AT)), FORMAT);
            }
            return prefix.getLong(GROUP_AT) == group ? prefix.getLong(INDEX_AT) : 0;
        } catch (UnknownFormatException e) {
            throw e;
        } catch (IOException e) {
            return 0;
        }
    }

    private static ByteBuffer encode(SnapshotHeader header, long fileBytes) {
        ByteBuffer encoded = header.encode();
        int length = HEADER_AT + encoded.capacity();
        ByteBuffer out = ByteBuffer.allocate(length);
        out.putLong(0, MAGIC).putInt(FORMAT_AT, FORMAT).putInt(LENGTH_AT, length);
        out.putInt(HEADER_LENGTH_AT, encoded.capacity());
        out.putLong(GROUP_AT, header.group()).putLong(FILE_BYTES_AT, fileBytes);
        out.putLong(INDEX_AT, header.point().index());
        out.position(HEADER_AT).put(encoded).clear();
        return out.putInt(CRC_AT, Checksum.ofBlock(out, CRC_AT, length));
    }

    private void readMarks() throws IOException {
        ByteBuffer marks = ByteBuffer.allocate(MARKS * MARK_BYTES);
        int length = file.read(marks, marksAt);
        for (int at = 0; at + MARK_BYTES <= length; at += MARK_BYTES) {
            int number = marks.getInt(at + MARK_NUMBER_AT);
            if (number > lastMark && marks.getInt(at + MARK_CRC_AT) == markCrc(marks, at)) {
                lastMark = number;
                durable = marks.getLong(at);
            }
        }
    }

    /** Durably records how many bytes of the snapshot file have been fsynced. */
    void mark(long bytes) throws IOException {
        lastMark++;
        ByteBuffer mark = ByteBuffer.allocate(MARK_BYTES).putLong(0, bytes).putInt(MARK_NUMBER_AT, lastMark);
        mark.putInt(MARK_CRC_AT, markCrc(mark, 0));
        file.write(mark, marksAt + (long) (lastMark % MARKS) * MARK_BYTES);
        file.sync();
        durable = bytes;
    }

    private int markCrc(ByteBuffer marks, int at) {
        return new Checksum().add(id).add(marks, at, MARK_CRC_AT).value();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
