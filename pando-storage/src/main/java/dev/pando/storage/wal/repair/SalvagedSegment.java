package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A possibly corrupt or lost segment, with its header as read or reconstructed.
 *
 * @param path the segment's file, which may not exist
 * @param found its header, as it is on disk or must be written
 */
record SalvagedSegment(Path path, SegmentHeader.Found found, State state) {
    enum State {
        /** The header on disk is valid. The rest of the file may be truncated. */
        INTACT,
        /** The header must be rewritten. */
        WITHOUT_HEADER,
        /** The file is missing or unusable. Whatever is left is kept until a complete segment replaces it. */
        LOST
    }

    SegmentHeader header() {
        return found.header();
    }

    boolean isHeaderIntact() {
        return state == State.INTACT;
    }

    /** Opens the file with its original size. */
    SegmentFile open(Disk disk) throws IOException {
        return state == State.LOST
                ? SegmentFile.lost(path, header().segmentBytes())
                : SegmentFile.toRepair(disk, path, header().segmentBytes());
    }

    /** Returns this segment, enlarged if necessary to the end offset that its successor records. */
    SalvagedSegment reaching(long end) {
        return end <= header().segmentBytes() ? this : withHeader(header().withBytes(SegmentFile.wholeBlocks(end)));
    }

    /** Returns a copy with another header. Keeps the checksum, because frames may chain to it. */
    private SalvagedSegment withHeader(SegmentHeader header) {
        return new SalvagedSegment(
                path,
                new SegmentHeader.Found(header, found.length(), found.crc()),
                state == State.LOST ? State.LOST : State.WITHOUT_HEADER);
    }

    SalvagedSegment withPredecessor(SegmentHeader.Predecessor predecessor) {
        SegmentHeader header = header();
        return withHeader(new SegmentHeader(
                header.key(),
                header.sequence(),
                header.segmentBytes(),
                header.before(),
                predecessor,
                header.commitIndex(),
                header.configuration()));
    }

    /**
     * Restores the size, unreadable blocks and header of a segment that has no missing entries.
     *
     * @param configuration the latest configuration before the segment
     * @param unreadableBlocks the blocks that were unreadable during the scan
     */
    void restore(LogDirectory directory, @Nullable LogEntry configuration, List<Long> unreadableBlocks)
            throws IOException {
        try (SegmentFile file = open(directory.disk())) {
            file.restoreSize();
            file.overwriteUnreadable(unreadableBlocks);
        }
        if (state == State.WITHOUT_HEADER) {
            withHeader(header().withConfiguration(configuration)).writeHeader(directory.disk());
            directory.notices().info("{}: repaired the corrupt segment header.", path);
        }
    }

    void writeHeader(Disk disk) throws IOException {
        try (SegmentFile file = open(disk)) {
            file.write(header().encodeReplacement(found.length(), found.crc()), 0);
            file.sync();
        }
    }
}
