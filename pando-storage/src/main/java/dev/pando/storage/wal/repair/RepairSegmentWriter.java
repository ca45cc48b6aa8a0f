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
 * A segment that is written as a whole, with entries that are known from elsewhere. It gets its name when it is durable, at once or not at all.
 *
 * @param header as it is to be; the file may become larger than it says
 * @param entries those that follow on it
 */
record RepairSegmentWriter(SegmentHeader header, List<LogEntry> entries) {

    /**
     * Where nothing says yet how it is to end.
     *
     * @return what the next one is to go on from
     */
    SegmentHeader.Predecessor write(Disk disk, Path directory, LogOptions options) throws IOException {
        long end = length();
        int lastCrc = options.random().nextInt();
        write(disk, directory, options, end, lastCrc);
        return new SegmentHeader.Predecessor(header.sequence(), end, lastCrc);
    }

    /** Bytes up to the end of the last frame, if nothing says that it is to end elsewhere. */
    long length() {
        return header.length() + (long) RepairFrameEncoder.lengthOfAll(entries);
    }

    /**
     * In the place of another one, which the log, or the file with term and vote, knows to end there.
     *
     * @param lastCrc what the next segment repeats of the last frame; null if there is none
     * @return false if there is no room for the entries up to there; then nothing was changed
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
        CorruptRange.LostFrames room = new CorruptRange.LostFrames(
                start.capacity(),
                end,
                crc,
                lastCrc == null ? crc + 1 : lastCrc,
                header.before(),
                List.of(),
                header.before());
        ByteBuffer frames = RepairFrameEncoder.encode(header.key(), room, header.before(), entries);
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
