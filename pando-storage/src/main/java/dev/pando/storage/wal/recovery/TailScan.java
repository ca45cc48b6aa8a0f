package dev.pando.storage.wal.recovery;

import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentScanner;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The contents of a log's newest segment at start-up, which end either in zeros or in a write torn by a crash.
 *
 * @param scan the finished scan of all valid frames
 * @param durableUpTo the offset below which everything is known to have been fsynced
 * @param nonZeroEnd the offset after the last non-zero byte; not above the end of the valid frames if nothing is torn
 */
public record TailScan(SegmentScanner scan, long durableUpTo, long nonZeroEnd) {
    /**
     * Reads the newest segment.
     *
     * @param durableUpTo the offset below which everything is known to have been fsynced; 0 if unknown
     * @throws CorruptLogException if invalid data is not a torn write
     */
    static TailScan read(SegmentFile file, Path path, SegmentHeader.Found found, long durableUpTo) throws IOException {
        long size = found.header().segmentBytes();
        SegmentScanner scan = new SegmentScanner(file, found, size);
        BadFrameException problem = scan.run();
        long end = scan.index().endOffset();
        long nonZeroEnd = end;
        if (problem != null) {
            TailClassifier classifier = new TailClassifier(file, found.header().key(), size, durableUpTo);
            TailClassifier.Verdict verdict = classifier.classify(end);
            long nextIndex = scan.index().end().index() + 1;
            if (verdict.kind() == TailClassifier.Kind.FSYNCED) {
                throw new CorruptLogException(
                        path,
                        problem.offset(),
                        problem.index() > 0 ? problem.index() : nextIndex,
                        problem.what() + " " + verdict.evidence()
                                + " shows that this data had already been fsynced, so a crash cannot be the cause.");
            }
            if (verdict.kind() == TailClassifier.Kind.UNREADABLE) {
                throw new CorruptLogException(
                        path,
                        end,
                        nextIndex,
                        "the disk could not read this data earlier, and it has not been repaired yet.");
            }
            nonZeroEnd = classifier.nonZeroEnd(end);
        }
        return new TailScan(scan, scan.startOfFrame(Math.max(durableUpTo, scan.durableUpTo())), nonZeroEnd);
    }

    public SegmentIndex index() {
        return scan.index();
    }

    /** Returns the offset at which the last valid frame ends. */
    long end() {
        return scan.index().endOffset();
    }

    boolean hasTornWrite() {
        return nonZeroEnd > end();
    }
}
