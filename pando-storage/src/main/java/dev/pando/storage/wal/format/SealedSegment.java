package dev.pando.storage.wal.format;

import java.nio.file.Path;

/**
 * A sealed segment: nothing is written to it any more. What is kept of it in memory, so it is small.
 *
 * @param path of its file
 * @param header its header, without the configuration
 * @param firstFrame where its first frame begins
 * @param end where its last frame ends
 * @param lastCrc of its last frame, or of its header if it has none
 * @param limitIndex entries from this one on are cut, or are in later segments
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

    public Path sidecar() {
        return SegmentNames.sidecarOf(path);
    }

    public SealedSegment withLimit(long index) {
        return new SealedSegment(path, header, firstFrame, end, lastCrc, index);
    }

    /** As the next segment's header names it. */
    public SegmentHeader.Predecessor asPredecessor() {
        return new SegmentHeader.Predecessor(sequence(), end, lastCrc);
    }
}
