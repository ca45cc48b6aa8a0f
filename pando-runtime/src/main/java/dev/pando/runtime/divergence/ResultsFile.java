package dev.pando.runtime.divergence;

import dev.pando.internal.format.Checksums;
import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file with the {@link RecordedResults} of one state machine: a header, and rows of equal size with one checkpoint
 * each. {@code docs/reference/storage-format.md} has the layout.
 *
 * <p>The file is never fsynced, so it outlasts its process, but may lose any part in a power failure. The rows before
 * the first invalid one are still true. One thread at a time uses this class.
 */
final class ResultsFile {
    /** "PANDORS" and the format, which is 1. */
    private static final long MAGIC = 0x50414E444F525301L;

    /** The header's magic, cluster, checked index, and counts of keys and origins. */
    private static final int FIXED_HEADER_BYTES = 3 * Long.BYTES + 2;

    /** A row's term, index, result, sum, rank and checksum. */
    private static final int FIXED_ROW_BYTES = 4 * Long.BYTES + 1 + Integer.BYTES;

    /** Once this much has been appended, the file is replaced by one with fewer rows. */
    private static final int MAX_APPENDED_BYTES = 128 << 10;

    /** More than a valid file has. */
    private static final int MAX_READ_BYTES = 1 << 20;

    private final Disk disk;
    private final Path path;

    /** Null until the first append, and after {@link #close}. */
    private Disk.@Nullable File file;

    /** The end of the rows, and the size at which no more are appended. Both are 0 while the content is unknown. */
    private long size;

    private long maxSize;
    private int keyCount;

    ResultsFile(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    Path path() {
        return path;
    }

    /** Returns null if the file is missing, has no valid row, or is from another cluster, as after a recovery. */
    @Nullable RecordedResults read(String cluster) throws IOException {
        if (!disk.exists(path)) {
            return null;
        }
        try (Disk.File stored = disk.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(stored.size(), MAX_READ_BYTES));
            stored.read(bytes, 0);
            return decode(bytes.flip(), cluster);
        }
    }

    private static @Nullable RecordedResults decode(ByteBuffer in, String cluster) {
        if (in.remaining() < FIXED_HEADER_BYTES) {
            return null;
        }
        long magic = in.getLong();
        long clusterChecksum = in.getLong();
        long checkedIndex = in.getLong();
        long[] keys = new long[Byte.toUnsignedInt(in.get())];
        int originCount = Byte.toUnsignedInt(in.get());
        boolean isOwn = magic == MAGIC && clusterChecksum == checksumOf(cluster);
        if (!isOwn || !isIntact(in, 0, headerBytes(keys.length))) {
            return null;
        }
        for (int i = 0; i < keys.length; i++) {
            keys[i] = in.getLong();
        }
        in.position(headerBytes(keys.length));

        List<Checkpoint> rows = new ArrayList<>();
        long term = 0;
        while (isIntact(in, in.position(), rowBytes(keys.length))) {
            term = in.getLong();
            rows.add(readCheckpoint(in, keys.length));
            in.position(in.position() + Integer.BYTES);
        }
        if (rows.size() <= originCount) {
            return null;
        }
        List<Checkpoint> origins = List.copyOf(rows.subList(0, originCount));
        ChecksumReport report = new ChecksumReport(keys, rows.subList(originCount, rows.size()));
        return new RecordedResults(term, checkedIndex, origins, report);
    }

    private static Checkpoint readCheckpoint(ByteBuffer in, int keyCount) {
        long index = in.getLong();
        long result = in.getLong();
        long sum = in.getLong();
        int rank = in.get();
        long[] fields = new long[keyCount];
        for (int i = 0; i < keyCount; i++) {
            fields[i] = in.getLong();
        }
        return new Checkpoint(index, result, sum, fields, rank);
    }

    /** Returns whether a buffer has a whole header or row at an offset, which ends with its checksum. */
    private static boolean isIntact(ByteBuffer in, int offset, int length) {
        int checksumOffset = offset + length - Integer.BYTES;
        return offset + length <= in.limit() && in.getInt(checksumOffset) == crc(in, offset, checksumOffset);
    }

    /** Replaces the file. If the process is killed meanwhile, the file is either the old or the new one. */
    void replace(String cluster, RecordedResults results) throws IOException {
        close();
        maxSize = 0;
        ByteBuffer bytes = encode(cluster, results);
        Path temporary = path.resolveSibling(path.getFileName() + ".new");
        disk.delete(temporary);
        try (Disk.File created = disk.create(temporary)) {
            created.write(bytes, 0);
        }
        disk.rename(temporary, path);
        keyCount = results.report().keys().length;
        size = bytes.limit();
        maxSize = size + MAX_APPENDED_BYTES;
    }

    private static ByteBuffer encode(String cluster, RecordedResults results) {
        long[] keys = results.report().keys();
        List<Checkpoint> rows = new ArrayList<>(results.origins());
        rows.addAll(results.report().checkpoints());
        ByteBuffer out = ByteBuffer.allocate(headerBytes(keys.length) + rows.size() * rowBytes(keys.length));
        out.putLong(MAGIC).putLong(checksumOf(cluster)).putLong(results.checkedIndex());
        out.put((byte) keys.length).put((byte) results.origins().size());
        for (long key : keys) {
            out.putLong(key);
        }
        out.putInt(crc(out, 0, out.position()));
        rows.forEach(row -> putRow(out, results.term(), row, keys.length));
        return out.flip();
    }

    private static void putRow(ByteBuffer out, long term, Checkpoint checkpoint, int keyCount) {
        int start = out.position();
        out.putLong(term)
                .putLong(checkpoint.index())
                .putLong(checkpoint.result())
                .putLong(checkpoint.sum());
        out.put((byte) checkpoint.rank());
        for (int i = 0; i < keyCount; i++) {
            out.putLong(i < checkpoint.fields().length ? checkpoint.fields()[i] : 0);
        }
        out.putInt(crc(out, start, out.position()));
    }

    /** Returns whether the file has space for a checkpoint, and the keys of all its fields. */
    boolean canAppend(Checkpoint checkpoint) {
        return size < maxSize && checkpoint.fields().length <= keyCount;
    }

    /** Adds a checkpoint of the instance whose results were last {@linkplain #replace stored}. */
    void append(long term, Checkpoint checkpoint) throws IOException {
        ByteBuffer row = ByteBuffer.allocate(rowBytes(keyCount));
        putRow(row, term, checkpoint, keyCount);
        if (file == null) {
            file = disk.open(path);
        }
        file.write(row.flip(), size);
        size += row.limit();
    }

    /** Allows no append until the file has been replaced. */
    void endAppending() {
        maxSize = 0;
    }

    void delete() throws IOException {
        close();
        maxSize = 0;
        disk.delete(path);
    }

    /** Releases the descriptors. The next append opens the file again. */
    void close() throws IOException {
        Disk.File open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }

    private static int headerBytes(int keyCount) {
        return FIXED_HEADER_BYTES + keyCount * Long.BYTES + Integer.BYTES;
    }

    private static int rowBytes(int keyCount) {
        return FIXED_ROW_BYTES + keyCount * Long.BYTES;
    }

    private static long checksumOf(String cluster) {
        return Checksums.of(cluster.getBytes(StandardCharsets.UTF_8));
    }

    private static int crc(ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(from, to - from));
        return (int) crc.getValue();
    }
}
