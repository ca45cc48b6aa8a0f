package dev.pando.storage.wal.format;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.checksum.Checksum;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header of a frame, which is the unit in which a log segment is written. The header is followed by the frame's
 * <i>directory</i>, which has the length and checksum of each entry. A corrupt entry can therefore still be
 * identified by index, term and checksum, and the entries after it can still be found. See {@link EntryEncoding}.
 *
 * @param type the frame's type
 * @param length the frame's size in bytes, including header and directory but not alignment padding
 * @param count the number of entries
 * @param directoryBytes the size of the directory
 * @param previousCrc the checksum of the previous frame, or of the segment header; this chains the frames
 * @param firstIndex the index of the first entry; for a truncation, the first index removed
 * @param term the term of all entries in the frame; 0 if there are none
 * @param termBefore the term of the entry at {@code firstIndex - 1}; 0 if there is none
 * @param timeBeforeMs the replicated time of that entry
 * @param syncMark the file offset below which everything was durable before this frame was written. In a repair frame
 *     ({@link FrameType#MENDED}), this field instead holds the checksum of the last frame that it replaces, which the
 *     next frame chains to
 * @param commitIndex the commit index known at the time of writing; at most the log's last index after this frame
 * @param voteVersion the durable version of the {@link VoteFile} at the time of writing. It also grows each time the
 *     store is opened, so frames from two runs never form a chain by chance
 */
public record FrameHeader(
        FrameType type,
        int length,
        int count,
        int directoryBytes,
        int previousCrc,
        long firstIndex,
        long term,
        long termBefore,
        long timeBeforeMs,
        long syncMark,
        long commitIndex,
        long voteVersion) {

    public static final int BYTES = 80;

    public static final int ALIGNMENT = 8;

    /**
     * Only a frame with a single entry may be larger than this, counting entries at their {@linkplain #plainBytes plain
     * size}. Bounds how much a reader may have to skip or rebuild.
     */
    public static final int MAX_SHARED_BYTES = 32 << 10;

    /** The same limit for a repair frame, not counting its padding. */
    public static final int MAX_REPAIR_FRAME_BYTES = 2 * MAX_SHARED_BYTES;

    /** The most entries that a frame can hold. */
    public static final int MAX_COUNT = MAX_REPAIR_FRAME_BYTES / plainBytes(LogEntry.HEADER_BYTES);

    /** The largest frame: the largest entry, plus a repair frame's padding, which is smaller than a header. */
    private static final int MAX_BYTES = BYTES + plainBytes(LogEntry.HEADER_BYTES + LogEntry.MAX_PAYLOAD_BYTES) + BYTES;

    private static final int CRC_AT = 4;
    private static final int LENGTH_AT = 8;
    private static final int TYPE_AT = 12; // followed by the directory field, in 3 bytes
    private static final int COUNT_AT = 16;
    private static final int PREVIOUS_CRC_AT = 20;
    private static final int FIRST_INDEX_AT = 24;
    private static final int TERM_AT = 32;
    private static final int TERM_BEFORE_AT = 40;
    private static final int TIME_BEFORE_AT = 48;
    private static final int SYNC_MARK_AT = 56;
    private static final int COMMIT_AT = 64;
    private static final int VOTE_VERSION_AT = 72;

    /** Returns the file offset below which everything was durable before this frame was written; 0 if not recorded. */
    @Override
    public long syncMark() {
        return type == FrameType.MENDED ? 0 : syncMark;
    }

    /** Returns the frame's size including alignment padding. */
    public long alignedLength() {
        return align(length);
    }

    /** Returns the size of the header and directory. */
    public int headLength() {
        return BYTES + directoryBytes;
    }

    /** Returns the bytes that a record of this length adds to a frame in format 1. No format needs more. */
    public static int plainBytes(int recordLength) {
        return PlainEncoding.DIRECTORY_ENTRY_BYTES + recordLength;
    }

    /** Returns the size of a frame that holds these entries, without alignment padding. */
    public static int lengthOf(EntryEncoding encoding, List<LogEntry> entries) {
        int length = BYTES;
        LogEntry previous = null;
        for (LogEntry entry : entries) {
            length += encoding.storedBytes(previous, entry);
            previous = entry;
        }
        return length;
    }

    /** Returns whether this frame may hold entries of this total {@linkplain #plainBytes plain size}. */
    boolean mayHold(long plainBytes) {
        return count <= 1 || BYTES + plainBytes <= maxSharedBytes(type.code());
    }

    public static long align(long length) {
        return (length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    /** Returns the end of the log just before the frame's first index. */
    public LogEnd before() {
        return new LogEnd(firstIndex - 1, termBefore, timeBeforeMs);
    }

    /** Returns the log's last index after this frame. */
    public long lastIndexAfter() {
        return firstIndex + count - 1;
    }

    /**
     * Writes the header in front of a directory that is already in the buffer.
     *
     * @param at the frame's position in {@code out}
     * @param offset the offset that the frame will have in the file
     * @return the frame's checksum
     */
    public int encode(ByteBuffer out, int at, SegmentKey key, long offset) {
        out.putInt(at, key.format().frameMagic());
        out.putInt(at + LENGTH_AT, length);
        out.putInt(at + TYPE_AT, type.code() << 24 | key.encoding().directoryField(directoryBytes));
        out.putInt(at + COUNT_AT, count);
        out.putInt(at + PREVIOUS_CRC_AT, previousCrc);
        out.putLong(at + FIRST_INDEX_AT, firstIndex);
        out.putLong(at + TERM_AT, term);
        out.putLong(at + TERM_BEFORE_AT, termBefore);
        out.putLong(at + TIME_BEFORE_AT, timeBeforeMs);
        out.putLong(at + SYNC_MARK_AT, syncMark);
        out.putLong(at + COMMIT_AT, commitIndex);
        out.putLong(at + VOTE_VERSION_AT, voteVersion);
        int crc = crc(out, at, headLength(), key, offset);
        out.putInt(at + CRC_AT, crc);
        return crc;
    }

    /**
     * Returns the unverified size of a frame's header and directory, given its first {@link #BYTES} bytes.
     *
     * @param availableBytes the number of bytes from the frame's start to the end of the file
     * @return 0 if the bytes cannot be a frame
     */
    public static int unverifiedHeadLength(ByteBuffer in, int at, SegmentFormat format, long availableBytes) {
        int length = in.getInt(at + LENGTH_AT);
        int count = in.getInt(at + COUNT_AT);
        int type = in.getInt(at + TYPE_AT) >>> 24;
        int directoryBytes = directoryBytesIn(in, at, format);
        long leastBodyBytes =
                (long) count * (LogEntry.HEADER_BYTES - format.encoding().omittedBytes());
        boolean plausible = in.getInt(at) == format.frameMagic()
                && length >= BYTES
                && length <= Math.min(availableBytes, MAX_BYTES)
                && FrameType.isKnown(type)
                && count >= 0
                && count <= MAX_COUNT
                && directoryBytes >= 0
                && directoryBytes + leastBodyBytes <= length - BYTES
                && (count <= 1 || length <= maxSharedBytes(type));
        return plausible ? BYTES + directoryBytes : 0;
    }

    private static int directoryBytesIn(ByteBuffer in, int at, SegmentFormat format) {
        return format.encoding().directoryBytes(in.getInt(at + COUNT_AT), in.getInt(at + TYPE_AT) & 0xffffff);
    }

    /** Repair frames may be larger: the entries of several frames may go into fewer, which must fill the same space. */
    private static int maxSharedBytes(int type) {
        return type == FrameType.MENDED.code() ? MAX_REPAIR_FRAME_BYTES + BYTES : MAX_SHARED_BYTES;
    }

    /**
     * Decodes a header. The buffer must hold as many bytes as {@link #unverifiedHeadLength} returned.
     *
     * @return null if the checksum is wrong
     */
    public static @Nullable FrameHeader decode(ByteBuffer in, int at, SegmentKey key, long offset) {
        int directoryBytes = directoryBytesIn(in, at, key.format());
        if (crcIn(in, at) != crc(in, at, BYTES + directoryBytes, key, offset)) {
            return null;
        }
        return new FrameHeader(
                FrameType.ofCode(in.getInt(at + TYPE_AT) >>> 24),
                in.getInt(at + LENGTH_AT),
                in.getInt(at + COUNT_AT),
                directoryBytes,
                in.getInt(at + PREVIOUS_CRC_AT),
                in.getLong(at + FIRST_INDEX_AT),
                in.getLong(at + TERM_AT),
                in.getLong(at + TERM_BEFORE_AT),
                in.getLong(at + TIME_BEFORE_AT),
                in.getLong(at + SYNC_MARK_AT),
                in.getLong(at + COMMIT_AT),
                in.getLong(at + VOTE_VERSION_AT));
    }

    /** Returns the checksum that the frame after the one at {@code at} chains to. */
    static int chainedCrcIn(ByteBuffer in, int at) {
        boolean isRepairFrame = in.get(at + TYPE_AT) == FrameType.MENDED.code();
        return isRepairFrame ? (int) in.getLong(at + SYNC_MARK_AT) : crcIn(in, at);
    }

    /**
     * Computes a salt under which a frame's checksum is valid, for a segment whose salt is lost. If the frame is
     * intact, all other frames of the segment are valid under that salt too.
     *
     * @param in the header and directory, of the size that {@link #unverifiedHeadLength} returned
     */
    public static long saltOf(ByteBuffer in, int at, long group, SegmentFormat format, long offset) {
        int headLength = BYTES + directoryBytesIn(in, at, format);
        return Checksum.solve(
                salt -> crc(in, at, headLength, new SegmentKey(group, salt, format), offset), crcIn(in, at));
    }

    private static int crcIn(ByteBuffer in, int at) {
        return in.getInt(at + CRC_AT);
    }

    private static int crc(ByteBuffer in, int at, int headLength, SegmentKey key, long offset) {
        return new Checksum()
                .add(key.salt())
                .add(key.group())
                .add(offset)
                .add(in, at, CRC_AT)
                .add(in, at + LENGTH_AT, headLength - LENGTH_AT)
                .value();
    }
}
