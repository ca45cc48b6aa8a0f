package dev.pando.storage.wal.segment;

import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import java.nio.file.Path;

/**
 * The segment that is written to.
 *
 * @param path of its file
 * @param file open; this holds one use of it
 * @param header its header
 * @param firstFrame where its first frame begins
 * @param index of its durable frames; guarded by the {@link SegmentChain}
 */
public record ActiveSegment(Path path, RefCountedFile file, SegmentHeader header, long firstFrame, SegmentIndex index) {

    /** What it is once nothing more is written to it. */
    public SealedSegment sealed(int lastCrc) {
        long limitIndex = index.end().index() + 1;
        return new SealedSegment(
                path, header.withoutConfiguration(), firstFrame, index.endOffset(), lastCrc, limitIndex);
    }
}
