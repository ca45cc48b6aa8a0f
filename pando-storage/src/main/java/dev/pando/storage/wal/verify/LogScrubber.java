package dev.pando.storage.wal.verify;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.Scrub;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.segment.SegmentChain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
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
    private @Nullable Checked checked;

    private interface Checked extends AutoCloseable {
        /** Verifies the next chunk and returns its size; 0 at the end. */
        long verifyNext() throws IOException;

        @Override
        void close() throws IOException;
    }

    public LogScrubber(Disk disk, SegmentChain chain, FileSnapshotStore snapshots) {
        this.disk = disk;
        this.chain = chain;
        this.snapshots = snapshots;
    }

    @Override
    public long next() throws IOException {
        while (true) {
            Checked reading = checked == null ? open() : checked;
            checked = reading;
            if (reading == null) {
                sequence = 0;
                isSnapshotDone = false;
                return 0;
            }
            long bytes = 0;
            try {
                bytes = reading.verifyNext();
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

    private @Nullable Checked open() throws IOException {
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
        SnapshotStore.Reader snapshot = snapshots.openToCheck();
        return snapshot == null ? null : new CheckedSnapshot(snapshot);
    }

    @Override
    public void close() throws IOException {
        Checked reading = checked;
        checked = null;
        if (reading != null) {
            reading.close();
        }
    }

    private final class CheckedSegment implements Checked {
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
        public long verifyNext() throws IOException {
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

    /**
     * Verifies a snapshot. Stops early if it is superseded, because an open reader keeps the file from being deleted.
     */
    private final class CheckedSnapshot implements Checked {
        private final SnapshotStore.Reader reader;
        private final ByteBuffer content = ByteBuffer.allocate(64 << 10);

        CheckedSnapshot(SnapshotStore.Reader reader) {
            this.reader = reader;
        }

        @Override
        public long verifyNext() throws IOException {
            long bytes = 0;
            int more = 0;
            while (bytes < CHUNK_BYTES && more >= 0 && Objects.equals(snapshots.current(), reader.snapshot())) {
                more = reader.read(content.clear());
                bytes += Math.max(0, more);
            }
            return bytes;
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }
    }
}
