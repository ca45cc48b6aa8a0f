package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.write.SegmentCreator;
import dev.pando.storage.wal.write.SegmentPreallocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a complete segment file during offline repair. The segment is made durable and then atomically renamed into
 * place. Runs on the caller's thread.
 *
 * @param header the header to write; the file may become larger than it says
 */
record RepairSegmentWriter(SegmentHeader header, List<LogEntry> entries) {

    /** Returns the offset at which the last frame ends if no padding is needed. */
    long length() {
        return header.length()
                + (long) RepairFrameEncoder.lengthOfAll(header.key().encoding(), entries);
    }

    /**
     * Creates or replaces the segment, padded so that it ends at the offset that its successor's header or the vote
     * file records.
     *
     * @param lastCrc the checksum that the next segment chains to; null if there is no next segment
     * @return false if the entries do not fit before {@code end}; nothing was then changed
     */
    boolean write(LogDirectory directory, long end, @Nullable Integer lastCrc) throws IOException {
        int length = Math.toIntExact(end - header.length());
        if (length < 0) {
            return false;
        }
        long bytes = Math.max(header.segmentBytes(), SegmentFile.wholeBlocks(end));
        SegmentPreallocator.Spare spare = SegmentCreator.takeSpare(directory, bytes);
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
            directory.disk().delete(spare.path());
            return false;
        }
        ByteBuffer whole = ByteBuffer.allocate(start.capacity() + length)
                .put(start)
                .put(frames)
                .flip();
        SegmentCreator.nameSegment(
                directory.disk(), directory.path(), whole, spare, directory.segment(header.sequence()));
        return true;
    }
}
