package dev.pando.storage.wal.verify;

import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.SnapshotScrub;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.segment.SegmentChain;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Scrub} of an open log: verifies its sealed segments and then the current snapshot. Skips files that are
 * deleted in the meantime. Not thread-safe.
 */
public final class LogScrubber implements Scrub {
    private static final int CHUNK_BYTES = 256 << 10;

    private final Disk disk;
    private final SegmentChain chain;
    private final FileSnapshotStore snapshots;

    /** The last segment visited in the current pass. */
    private long sequence;

    private boolean isSnapshotDone;

    /** The file being verified; null between files. */
    private @Nullable Scrub checked;

    public LogScrubber(Disk disk, SegmentChain chain, FileSnapshotStore snapshots) {
        this.disk = disk;
        this.chain = chain;
        this.snapshots = snapshots;
    }

    @Override
    public long next() throws IOException {
        while (true) {
            Scrub reading = checked == null ? open() : checked;
            checked = reading;
            if (reading == null) {
                sequence = 0;
                isSnapshotDone = false;
                return 0;
            }
            long bytes = 0;
            try {
                bytes = reading.next();
            } finally {
                if (bytes == 0) {
                    close();
                }
            }
            if (bytes > 0) {
                return bytes;
            }
        }
    }

    private @Nullable Scrub open() throws IOException {
        SealedSegment next = chain.sealedAfter(sequence);
        while (next != null) {
            sequence = next.sequence();
            try {
                return new CheckedSegment(next);
            } catch (NoSuchFileException | AccessDeniedException e) {
                if (chain.contains(next)) {
                    throw SegmentFile.openFailure(e, next.path(), next.firstIndex());
                }
            }
            next = chain.sealedAfter(sequence);
        }
        if (isSnapshotDone) {
            return null;
        }
        isSnapshotDone = true;
        return SnapshotScrub.open(snapshots);
    }

    @Override
    public void close() throws IOException {
        Scrub reading = checked;
        checked = null;
        if (reading != null) {
            reading.close();
        }
    }

    private final class CheckedSegment implements Scrub {
        private final SealedSegment segment;
        private final SegmentFile file;
        private final SegmentScanner scan;

        CheckedSegment(SealedSegment segment) throws IOException {
            this.segment = segment;
            this.file = SegmentFile.toCheck(disk, segment.path());
            try {
                this.scan = new SegmentScanner(file, segment.readHeader(file), segment.end(), CHUNK_BYTES);
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        }

        @Override
        public long next() throws IOException {
            try {
                long from = scan.index().endOffset();
                check(scan.run(from + CHUNK_BYTES));
                return scan.index().endOffset() - from;
            } catch (CorruptLogException e) {
                if (!chain.contains(segment)) {
                    return 0;
                }
                throw e;
            }
        }

        private void check(@Nullable BadFrameException problem) throws CorruptLogException {
            long end = scan.index().endOffset();
            if (problem != null) {
                throw new CorruptLogException(segment.path(), problem.offset(), problem.index(), problem.what());
            }
            if (end == segment.end() && scan.lastCrc() != segment.lastCrc()) {
                throw new CorruptLogException(
                        segment.path(),
                        end,
                        0,
                        "the segment's last frame does not match the checksum that the log has recorded for it.");
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
