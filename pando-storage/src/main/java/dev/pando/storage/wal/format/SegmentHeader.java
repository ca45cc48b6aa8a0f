package dev.pando.storage.wal.format;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The header at the start of a log segment. It is made durable before the segment gets its final name, so a segment
 * without a valid header is corrupt, never partially created.
 *
 * <p>A header also implies two things: entries in earlier segments from {@code firstIndex} onwards are truncated, and
 * all data in earlier segments was durable before the header was written.
 *
 * @param key the group, salt and format
 * @param sequence the segment's number, as in its file name; increasing, with gaps where segments were deleted
 * @param segmentBytes the size of the file
 * @param before the end of the log when the segment was created
 * @param predecessor the newest earlier segment that still has entries
 * @param commitIndex the commit index known at the time of writing; below {@code firstIndex}
 * @param configuration a copy of the latest configuration entry below {@code firstIndex}, so that it survives
 *     corruption of the original; null if there was none
 */
public record SegmentHeader(
        SegmentKey key,
        long sequence,
        long segmentBytes,
        LogEnd before,
        Predecessor predecessor,
        long commitIndex,
        @Nullable LogEntry configuration) {

    public static final int BLOCK_BYTES = 4096;

    private static final long MAGIC = 0x50414e444f4c4f47L; // "PANDOLOG"
    private static final int MAX_BYTES = LogEntry.HEADER_BYTES + LogEntry.MAX_PAYLOAD_BYTES + 2 * BLOCK_BYTES;

    // Field offsets. The first four fields keep their offsets in every future format.
    private static final int FORMAT_AT = 8;
    private static final int LENGTH_AT = 12;
    private static final int CRC_AT = 16;
    private static final int CONFIGURATION_LENGTH_AT = 20;
    private static final int GROUP_AT = 24;
    private static final int SEQUENCE_AT = 32;
    private static final int SALT_AT = 40;
    private static final int SEGMENT_BYTES_AT = 48;
    private static final int FIRST_INDEX_AT = 56;
    private static final int TERM_BEFORE_AT = 64;
    private static final int TIME_BEFORE_AT = 72;
    private static final int PREDECESSOR_AT = 80;
    private static final int PREDECESSOR_END_AT = 88;
    private static final int COMMIT_AT = 96;
    private static final int PREDECESSOR_CRC_AT = 104;

    /** Zero unless the header was rebuilt; see {@link #encodeReplacement}. */
    private static final int FREE_AT = 108;

    private static final int CONFIGURATION_AT = 112;

    /**
     * An earlier segment, as recorded in its successor's header.
     *
     * @param sequence its sequence number; 0 for none
     * @param end the offset at which its last frame ends
     * @param crc the checksum of its last frame, or of its header if it has no frames
     */
    public record Predecessor(long sequence, long end, int crc) {
        public static final Predecessor NONE = new Predecessor(0, 0, 0);
    }

    /** A header read from a file, with its encoded length and checksum. */
    public record Found(SegmentHeader header, int length, int crc) {}

    /** Returns the header of the first segment after the log is reset to a snapshot. */
    public static SegmentHeader after(SnapshotPoint point, SegmentKey key, long sequence, long segmentBytes) {
        return new SegmentHeader(
                key,
                sequence,
                segmentBytes,
                LogEnd.of(point),
                Predecessor.NONE,
                point.index(),
                configurationOf(point, key.group()));
    }

    /**
     * Builds a log entry for a snapshot's configuration; null if the snapshot has none. The index and configuration are
     * those of the original entry. The term and time, which are never used, are those of the snapshot.
     */
    public static @Nullable LogEntry configurationOf(SnapshotPoint point, long group) {
        long index = point.configuration().index();
        byte[] encoded = point.configuration().configuration().encode();
        return index == 0
                ? null
                : LogEntry.encode(group, index, point.term(), point.timeMs(), Proposal.configuration(encoded));
    }

    /** Returns the first index that the segment can hold. */
    public long firstIndex() {
        return before.index() + 1;
    }

    /** Returns the header as it is kept in memory. */
    public SegmentHeader withoutConfiguration() {
        return withConfiguration(null);
    }

    public SegmentHeader withBytes(long bytes) {
        return new SegmentHeader(key, sequence, bytes, before, predecessor, commitIndex, configuration);
    }

    public SegmentHeader withConfiguration(@Nullable LogEntry latest) {
        return new SegmentHeader(key, sequence, segmentBytes, before, predecessor, commitIndex, latest);
    }

    /** Returns the header's encoded size, which is the offset of the first frame. */
    public int length() {
        return lengthWith(configuration);
    }

    public static int lengthWith(@Nullable LogEntry configuration) {
        int bytes = CONFIGURATION_AT + (configuration == null ? 0 : configuration.length());
        return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    public ByteBuffer encode() {
        ByteBuffer out = encode(length());
        return out.putInt(CRC_AT, crcOf(out));
    }

    /**
     * Encodes a replacement for a corrupt header. Sets a spare field so that the checksum equals the original one,
     * which the existing frames chain to.
     *
     * @param length the original header's length; the configuration is omitted if it does not fit
     * @param crc the checksum that the first frame chains to
     */
    public ByteBuffer encodeReplacement(int length, int crc) {
        ByteBuffer out = (length() <= length ? this : withoutConfiguration()).encode(length);
        int free = Checksum.solve(bits -> crcOf(out.putInt(FREE_AT, bits)), crc);
        return out.putInt(FREE_AT, free).putInt(CRC_AT, crc);
    }

    private ByteBuffer encode(int length) {
        ByteBuffer out = ByteBuffer.allocate(length);
        out.putLong(0, MAGIC).putInt(FORMAT_AT, key.format().number()).putInt(LENGTH_AT, out.capacity());
        out.putLong(GROUP_AT, key.group()).putLong(SALT_AT, key.salt());
        out.putLong(SEQUENCE_AT, sequence).putLong(SEGMENT_BYTES_AT, segmentBytes);
        out.putLong(FIRST_INDEX_AT, firstIndex());
        out.putLong(TERM_BEFORE_AT, before.term()).putLong(TIME_BEFORE_AT, before.timeMs());
        out.putLong(PREDECESSOR_AT, predecessor.sequence()).putLong(PREDECESSOR_END_AT, predecessor.end());
        out.putInt(PREDECESSOR_CRC_AT, predecessor.crc());
        out.putLong(COMMIT_AT, commitIndex);
        if (configuration != null) {
            out.putInt(CONFIGURATION_LENGTH_AT, configuration.length());
            configuration.writeTo(out.position(CONFIGURATION_AT));
            out.clear();
        }
        return out;
    }

    public static int crcIn(ByteBuffer encoded) {
        return encoded.getInt(CRC_AT);
    }

    /** Returns the salt stored in a file's header, without verifying the header. */
    public static long saltIn(Disk.File file) throws IOException {
        ByteBuffer salt = ByteBuffer.allocate(Long.BYTES);
        file.read(salt, SALT_AT);
        return salt.getLong(0);
    }

    private static int crcOf(ByteBuffer header) {
        return Checksum.ofBlock(header, CRC_AT, header.capacity());
    }

    /**
     * Reads a segment's header, and checks that the file has its full size.
     *
     * @throws CorruptLogException if the header is corrupt or the file is truncated
     * @throws StorageException if the segment has a newer format, or does not match its name or group
     */
    public static Found read(Disk.File file, Path path, long group, long sequence) throws IOException {
        Found found = readAllowingTruncation(file, path, group, sequence);
        long size = file.size();
        long expected = found.header().segmentBytes();
        if (size < expected) {
            throw new CorruptLogException(
                    path, size, 0, "the file is truncated at this offset; it should have " + expected + " bytes.");
        }
        return found;
    }

    /** Like {@link #read}, but accepts a file that is truncated after the header. */
    public static Found readAllowingTruncation(Disk.File file, Path path, long group, long sequence)
            throws IOException {
        long size = file.size();
        ByteBuffer start = ByteBuffer.allocate(BLOCK_BYTES);
        if (file.read(start, 0) < BLOCK_BYTES) {
            throw corrupt(path, "the file ends after " + size + " bytes, inside its header.");
        }
        if (start.getLong(0) != MAGIC) {
            throw corrupt(path, "the file does not start with the magic number of a log segment.");
        }
        int format = start.getInt(FORMAT_AT);
        int length = start.getInt(LENGTH_AT);
        boolean plausible = length >= BLOCK_BYTES && length <= Math.min(size, MAX_BYTES) && length % BLOCK_BYTES == 0;
        ByteBuffer whole = start;
        if (plausible && length > BLOCK_BYTES) {
            whole = ByteBuffer.allocate(length);
            file.read(whole, 0);
        }
        if (!plausible || whole.getInt(CRC_AT) != crcOf(whole)) {
            if (plausible) { // every format version uses such a length
                checkNotNewerFormat(format, whole, path);
            }
            throw corrupt(path, "the checksum of the segment header is wrong.");
        }
        SegmentFormat known = SegmentFormat.ofNumber(format);
        if (known == null) {
            throw new UnknownFormatException(path, Integer.toUnsignedString(format), SegmentFormat.HIGHEST);
        }
        SegmentHeader header = decode(whole, known, path);
        header.check(path, group, sequence);
        return new Found(header, length, whole.getInt(CRC_AT));
    }

    /**
     * Reads a header with a single flipped bit, which the checksum identifies uniquely. Returns null for worse
     * corruption.
     *
     * @throws StorageException if the header belongs to another group or segment
     */
    public static @Nullable Found readCorrected(Disk.File file, Path path, long group, long sequence)
            throws IOException {
        ByteBuffer start = ByteBuffer.allocate(BLOCK_BYTES);
        if (file.read(start, 0) < BLOCK_BYTES || !correct(start)) {
            return null;
        }
        SegmentFormat format = SegmentFormat.ofNumber(start.getInt(FORMAT_AT));
        boolean isHeader =
                start.getLong(0) == MAGIC && start.getInt(LENGTH_AT) == BLOCK_BYTES; // larger headers are rare
        if (format == null || !isHeader) {
            return null;
        }
        SegmentHeader header = decode(start, format, path);
        header.check(path, group, sequence);
        return new Found(header, BLOCK_BYTES, start.getInt(CRC_AT));
    }

    private static boolean correct(ByteBuffer header) {
        int difference = crcOf(header) ^ header.getInt(CRC_AT);
        if (Integer.bitCount(difference) == 1) {
            header.putInt(CRC_AT, header.getInt(CRC_AT) ^ difference);
            return true;
        }
        for (int bit = 0; bit < header.capacity() * Byte.SIZE; bit++) {
            flip(header, bit);
            if (crcOf(header) == header.getInt(CRC_AT)) {
                return true;
            }
            flip(header, bit);
        }
        return false;
    }

    private static void flip(ByteBuffer bytes, int bit) {
        int at = bit / Byte.SIZE;
        bytes.put(at, (byte) (bytes.get(at) ^ (1 << (bit % Byte.SIZE))));
    }

    /**
     * Rejects a corrupt header of a newer format, which this version must not repair, unless the format field itself is
     * what is corrupt.
     */
    private static void checkNotNewerFormat(int format, ByteBuffer header, Path path) throws UnknownFormatException {
        boolean isKnown = false;
        for (SegmentFormat known : SegmentFormat.values()) {
            isKnown |= header.getInt(CRC_AT) == crcOf(header.putInt(FORMAT_AT, known.number()));
        }
        if (Integer.compareUnsigned(format, SegmentFormat.HIGHEST) > 0 && !isKnown) {
            throw new UnknownFormatException(
                    path, Integer.toUnsignedString(format) + " (and a corrupt header)", SegmentFormat.HIGHEST);
        }
    }

    private static SegmentHeader decode(ByteBuffer in, SegmentFormat format, Path path) throws CorruptLogException {
        SegmentKey key = new SegmentKey(in.getLong(GROUP_AT), in.getLong(SALT_AT), format);
        return new SegmentHeader(
                key,
                in.getLong(SEQUENCE_AT),
                in.getLong(SEGMENT_BYTES_AT),
                new LogEnd(in.getLong(FIRST_INDEX_AT) - 1, in.getLong(TERM_BEFORE_AT), in.getLong(TIME_BEFORE_AT)),
                new Predecessor(
                        in.getLong(PREDECESSOR_AT), in.getLong(PREDECESSOR_END_AT), in.getInt(PREDECESSOR_CRC_AT)),
                in.getLong(COMMIT_AT),
                decodeConfiguration(key.group(), in, path));
    }

    private static @Nullable LogEntry decodeConfiguration(long group, ByteBuffer in, Path path)
            throws CorruptLogException {
        int length = in.getInt(CONFIGURATION_LENGTH_AT);
        if (length == 0) {
            return null;
        }
        if (length < 0 || length > in.capacity() - CONFIGURATION_AT) {
            throw corrupt(path, "the configuration in the segment header is longer than the header.");
        }
        byte[] record = new byte[length];
        in.get(CONFIGURATION_AT, record);
        try {
            return LogEntry.decode(group, record, 0, length);
        } catch (InvalidEntryException e) {
            throw corrupt(path, "the configuration in the segment header is invalid: " + e.getMessage());
        }
    }

    private void check(Path path, long group, long expectedSequence) throws StorageException {
        if (key.group() != group) {
            throw new StorageException("%s belongs to group %016x, not to group %016x: it was put in the wrong folder."
                    .formatted(path, key.group(), group));
        }
        if (sequence != expectedSequence) {
            throw new StorageException(
                    ("%s contains segment %016x, which does not match its name: the file was renamed or"
                                    + " misplaced.")
                            .formatted(path, sequence));
        }
    }

    private static CorruptLogException corrupt(Path path, String what) {
        return new CorruptLogException(path, 0, 0, what);
    }
}
