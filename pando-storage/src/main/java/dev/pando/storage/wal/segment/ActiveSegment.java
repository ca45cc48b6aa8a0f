package dev.pando.storage.wal.segment;

import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import java.nio.file.Path;

/**
 * The log segment that is being appended to.
 *
 * @param file the open file; this record holds one reference to it
 * @param firstFrame the offset of its first frame
 * @param index the index of its durable frames; guarded by the {@link SegmentChain}
 */
public record ActiveSegment(Path path, RefCountedFile file, SegmentHeader header, long firstFrame, SegmentIndex index) {

    /** Returns the metadata that this segment has once it is sealed. */
    public SealedSegment sealed(int lastCrc) {
        long limitIndex = index.end().index() + 1;
        return new SealedSegment(
                path, header.withoutConfiguration(), firstFrame, index.endOffset(), lastCrc, limitIndex);
    }
}
