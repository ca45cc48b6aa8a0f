package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.write.BatchWriter;
import dev.pando.storage.wal.write.SegmentPreallocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a complete segment from known entries. The segment is made durable and then atomically renamed into place.
 *
 * @param header the header to write; the file may become larger than it says
 * @param entries the segment's entries
 */
record RepairSegmentWriter(SegmentHeader header, List<LogEntry> entries) {

    /**
     * Writes a segment whose end is not recorded anywhere yet.
     *
     * @return the predecessor for the next segment's header
     */
    SegmentHeader.Predecessor write(Disk disk, Path directory, LogOptions options) throws IOException {
        long end = length();
        int lastCrc = options.random().nextInt();
        write(disk, directory, options, end, lastCrc);
        return new SegmentHeader.Predecessor(header.sequence(), end, lastCrc);
    }

    /** Returns the offset at which the last frame ends if no padding is needed. */
    long length() {
        return header.length() + (long) RepairFrameEncoder.lengthOfAll(entries);
    }

    /**
     * Replaces a segment whose end offset is recorded in its successor's header or in the vote file.
     *
     * @param lastCrc the checksum that the next segment chains to; null if there is no next segment
     * @return false if the entries do not fit before {@code end}; nothing was then changed
     */
    boolean write(Disk disk, Path directory, LogOptions options, long end, @Nullable Integer lastCrc)
            throws IOException {
        int length = Math.toIntExact(end - header.length());
        if (length < 0) {
            return false;
        }
        long bytes = Math.max(header.segmentBytes(), (end + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES);
        SegmentPreallocator.Spare spare = new SegmentPreallocator(disk, directory, options).take(bytes);
        ByteBuffer start = header.withBytes(spare.bytes()).encode();
        int crc = SegmentHeader.crcIn(start);
        CorruptRange.LostFrames range = new CorruptRange.LostFrames(
                start.capacity(),
                end,
                crc,
                lastCrc == null ? crc + 1 : lastCrc,
                header.before(),
                List.of(),
                header.before());
        ByteBuffer frames = RepairFrameEncoder.encode(header.key(), range, header.before(), entries);
        if (frames == null) {
            disk.delete(spare.path());
            return false;
        }
        ByteBuffer whole = ByteBuffer.allocate(start.capacity() + length)
                .put(start)
                .put(frames)
                .flip();
        BatchWriter.nameSegment(disk, directory, whole, spare, SegmentNames.log(directory, header.sequence()));
        return true;
    }
}
