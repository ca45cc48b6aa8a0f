package dev.pando.storage.wal.format;

import dev.pando.core.entry.LogEntry;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the frames of one {@link SegmentFormat} store entries. A frame has a <i>directory</i>, which its checksum covers,
 * and then each entry's <i>body</i>: the record without its first {@link #omittedBytes}. Stateless.
 *
 * <p>Repair must fit the original entries into their original space. To ensure that, an encoding must:
 *
 * <ul>
 *   <li>depend only on the frame's entries, and not on how they are grouped into runs;
 *   <li>give each entry a size that depends only on that entry and the previous one;
 *   <li>store no entry in more than its {@linkplain FrameHeader#plainBytes plain size}.
 * </ul>
 */
public sealed interface EntryEncoding permits PlainEncoding, PackedEncoding {
    /** Returns how many leading bytes of each record are not stored, but rebuilt from the directory. */
    int omittedBytes();

    /**
     * Returns the bytes that an entry adds to a frame, for its body and in the directory.
     *
     * @param previous the previous entry of the frame; null if there is none
     */
    int storedBytes(@Nullable LogEntry previous, LogEntry entry);

    /** Like {@link #storedBytes}, for an entry that follows another of the same run in a frame. */
    int storedBytesInRun(int recordLength);

    /** Returns an upper bound on the size of the records that this many bytes of frames can hold. */
    long maxRecordBytes(long storedBytes);

    /** Writes the directory of a frame with these entries at the buffer's position. */
    void putDirectory(ByteBuffer out, List<LogEntry> entries);

    /** Returns the value of the frame header's directory field. */
    int directoryField(int directoryBytes);

    /** Returns a directory's size from unverified fields of a frame header; negative if the fields are implausible. */
    int directoryBytes(int count, int directoryField);

    /** Returns a reader of the directory that a buffer holds between its position and its limit. */
    Directory read(ByteBuffer directory);

    /**
     * Recovers all entries of a frame without using its header.
     *
     * @param frame the bytes from the start of the frame; other bytes may follow it
     * @param firstIndex the index that the first entry must have
     * @return empty if more than the header is corrupt
     */
    List<LogEntry> salvage(byte[] frame, long group, long firstIndex);

    /** Reads a directory entry by entry. Not thread-safe. */
    interface Directory {
        /** Advances to the next entry, at first to the first one. Returns false if the directory is malformed. */
        boolean next();

        /** Returns the length of the entry's whole record. */
        int recordLength();

        int recordCrc();

        /** Writes the omitted bytes of the entry's record at the buffer's position. */
        void putOmitted(ByteBuffer record, long index);
    }
}
