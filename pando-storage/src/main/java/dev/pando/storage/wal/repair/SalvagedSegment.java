package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.Notices;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is left of a segment, and what is known of the rest.
 *
 * @param path of its file, be it there or not
 * @param found its header, as it is on disk or has to be
 */
record SalvagedSegment(Path path, SegmentHeader.Found found, State state) {
    enum State {
        /** The header is on disk. The file may be cut off behind it. */
        SOUND,
        /** The header has to be written. */
        WITHOUT_HEADER,
        /** What may be left is of no use. It stays until a segment with all that there was takes its place. */
        LOST
    }

    /** A size that a file can have. */
    static long inBlocks(long bytes) {
        return (bytes + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES;
    }

    SegmentHeader header() {
        return found.header();
    }

    boolean isHeaderSound() {
        return state == State.SOUND;
    }

    /** The file as large as it was. */
    SegmentFile open(Disk disk) throws IOException {
        return state == State.LOST
                ? SegmentFile.lost(path, header().segmentBytes())
                : SegmentFile.toRepair(disk, path, header().segmentBytes());
    }

    /** The same, if the next segment knows that this one had frames up to there. */
    SalvagedSegment reaching(long end) {
        return end <= header().segmentBytes() ? this : withHeader(header().withBytes(inBlocks(end)));
    }

    /** Frames may go on from its checksum, so that stays. */
    private SalvagedSegment withHeader(SegmentHeader header) {
        return new SalvagedSegment(
                path,
                new SegmentHeader.Found(header, found.length(), found.crc()),
                state == State.LOST ? State.LOST : State.WITHOUT_HEADER);
    }

    /** The same, if another segment is before it than its header says. */
    SalvagedSegment goingOnFrom(SegmentHeader.Predecessor predecessor) {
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
     * Makes the file as it has to be, for a segment that lacks nothing else.
     *
     * @param configuration the latest before it
     * @param madeUp blocks that the disk could not read when it was examined
     */
    void restore(Disk disk, @Nullable LogEntry configuration, List<Long> madeUp, Notices notices) throws IOException {
        try (SegmentFile file = open(disk)) {
            file.lengthen();
            file.makeGood(madeUp);
        }
        if (state == State.WITHOUT_HEADER) {
            withHeader(header().withConfiguration(configuration)).writeHeader(disk);
            notices.info("{}: the segment's header was damaged, and is there again.", path);
        }
    }

    void writeHeader(Disk disk) throws IOException {
        try (SegmentFile file = open(disk)) {
            file.write(header().encodeAnew(found.length(), found.crc()), 0);
            file.sync();
        }
    }
}
