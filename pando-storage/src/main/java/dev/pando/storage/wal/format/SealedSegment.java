package dev.pando.storage.wal.format;

import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The in-memory metadata of a sealed segment, one that is no longer appended to.
 *
 * @param header the header, without the configuration, to save memory
 * @param firstFrame the offset of its first frame
 * @param end the offset at which its last frame ends
 * @param lastCrc the checksum of its last frame, or of its header if it has no frames
 * @param limitIndex entries from this index onwards were truncated or are in later segments
 */
public record SealedSegment(Path path, SegmentHeader header, long firstFrame, long end, int lastCrc, long limitIndex) {

    public long sequence() {
        return header.sequence();
    }

    public SegmentKey key() {
        return header.key();
    }

    public long firstIndex() {
        return header.firstIndex();
    }

    public Path indexFile() {
        return SegmentNames.indexFileOf(path);
    }

    public SealedSegment withLimit(long index) {
        return new SealedSegment(path, header, firstFrame, end, lastCrc, index);
    }

    /** Returns this segment as the next segment's header refers to it. */
    public SegmentHeader.Predecessor asPredecessor() {
        return new SegmentHeader.Predecessor(sequence(), end, lastCrc);
    }

    /** Reads and verifies the header on disk; see {@link SegmentHeader#read}. */
    public SegmentHeader.Found readHeader(Disk.File file) throws IOException {
        return SegmentHeader.read(file, path, key().group(), sequence());
    }

    /** Checks the checksum at which a scan of the whole segment ended. */
    public void checkLastCrc(int scanned) throws CorruptLogException {
        if (scanned != lastCrc) {
            throw new CorruptLogException(
                    path,
                    end,
                    0,
                    "the segment's last frame does not match the checksum recorded in the next segment's header.");
        }
    }
}
