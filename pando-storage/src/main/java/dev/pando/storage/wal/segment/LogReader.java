package dev.pando.storage.wal.segment;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.TermIndex;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads log entries by index, with one disk read per about 64 KiB or per larger entry. Thread-safe. */
public record LogReader(Disk disk, SegmentChain chain, SealedSegmentCache sealedSegments, TermIndex terms) {
    /** Covers the span between two index points, unless that is one large entry or mostly truncated entries. */
    private static final int WINDOW_BYTES = SegmentIndex.INTERVAL_BYTES + 2 * FrameHeader.MAX_SHARED_BYTES;

    /** The size of one direct read. Larger, because direct I/O has no read-ahead, but not humongous for G1. */
    private static final int UNCACHED_WINDOW_BYTES = 508 << 10;

    /** See {@link dev.pando.storage.store.LogStore#read}. */
    public List<LogEntry> read(long from, long to, int maxBytes) throws IOException {
        Entries.Builder found = new Entries.Builder();
        long remainingBytes = maxBytes;
        while (from + found.size() <= to) {
            List<LogEntry> more = readSpan(from + found.size(), to);
            if (more.isEmpty()) {
                break;
            }
            if (Entries.bytesOf(more) > remainingBytes) {
                found.addAll(more.subList(0, Math.max(sizeWithin(more, remainingBytes), found.size() == 0 ? 1 : 0)));
                break;
            }
            found.addAll(more);
            remainingBytes -= Entries.bytesOf(more);
        }
        return found.build();
    }

    /** Returns how many leading entries fit into {@code maxBytes}. */
    private static int sizeWithin(List<LogEntry> entries, long maxBytes) {
        int size = 0;
        long remainingBytes = maxBytes;
        for (EntryRun run : Entries.runsOf(entries)) {
            size += run.sizeWithin(remainingBytes);
            remainingBytes -= run.bytes();
        }
        return size;
    }

    /** See {@link dev.pando.storage.store.LogStore#readOnce}. */
    public List<LogEntry> readOnce(long from, long to, int maxBytes) throws IOException {
        SegmentChain.Location location = chain.locate(from);
        if (location instanceof SegmentChain.InActive active) {
            active.file().release(); // read() takes its own reference
        }
        List<LogEntry> found = location instanceof SegmentChain.InSealed sealed
                ? readUncached(sealed.segment(), from, to, maxBytes)
                : List.of();
        return found.isEmpty() ? read(from, to, maxBytes) : found;
    }

    /** Reads with direct I/O. Returns an empty list on any problem, which {@link #read} then handles. */
    private List<LogEntry> readUncached(SealedSegment segment, long from, long to, int maxBytes) {
        try {
            List<SegmentIndex.Span> spans = spansWithin(segment, from, to, maxBytes);
            return spans.isEmpty() ? List.of() : readSpans(segment, from, to, spans);
        } catch (IOException e) {
            return List.of();
        }
    }

    private List<LogEntry> readSpans(SealedSegment segment, long from, long to, List<SegmentIndex.Span> spans)
            throws IOException {
        SegmentIndex.Span last = spans.get(spans.size() - 1);
        Entries.Builder found = new Entries.Builder();
        try (SegmentFile file = SegmentFile.toCheck(disk, segment.path())) {
            FrameCursor cursor = new FrameCursor(
                    file, segment.key(), spans.get(0).offset(), last.endOffset(), UNCACHED_WINDOW_BYTES);
            for (SegmentIndex.Span span : spans) {
                cursor.moveTo(span.offset());
                found.addAll(readFrames(cursor, segment.path(), span, from + found.size(), to));
                if (from + found.size() < span.limitIndex()) {
                    break; // stopped at corruption, or at the last requested entry
                }
            }
        }
        return found.build();
    }

    /**
     * Returns the spans whose rebuilt records fit into {@code maxBytes}; none if the segment is known to be corrupt.
     */
    private List<SegmentIndex.Span> spansWithin(SealedSegment segment, long from, long to, int maxBytes)
            throws IOException {
        SealedSegmentCache.Open open = sealedSegments.acquire(segment);
        open.file().release();
        List<SegmentIndex.Span> spans = new ArrayList<>();
        long next = from;
        long bytes = 0;
        while (open.isIntact() && next <= to && next < segment.limitIndex()) {
            SegmentIndex.Span span = open.index().span(next, segment.limitIndex());
            long omittedBytes =
                    (span.limitIndex() - next) * segment.key().encoding().omittedBytes();
            bytes += span.endOffset() - span.offset() + omittedBytes;
            if (bytes > maxBytes || span.limitIndex() <= next) {
                break;
            }
            spans.add(span);
            next = span.limitIndex();
        }
        return spans;
    }

    /** Reads as many entries as one read returns; empty if the log does not hold the first. */
    private List<LogEntry> readSpan(long from, long to) throws IOException {
        while (true) {
            SegmentChain.Location location = chain.locate(from);
            if (location == null) {
                return List.of();
            }
            if (location instanceof SegmentChain.InActive active) {
                return readActive(active, from, to);
            }
            SealedSegment segment = ((SegmentChain.InSealed) location).segment();
            try {
                return readSealed(segment, from, to);
            } catch (NoSuchFileException | AccessDeniedException e) {
                if (chain.contains(segment)) {
                    throw SegmentFile.openFailure(e, segment.path(), from);
                } // Otherwise the segment was deleted after a truncation, and the entry has moved or is gone.
            }
        }
    }

    private static List<LogEntry> readActive(SegmentChain.InActive active, long from, long to) throws IOException {
        try {
            return readFrames(active.file().file(), active.path(), active.key(), active.span(), from, to);
        } finally {
            active.file().release();
        }
    }

    private List<LogEntry> readSealed(SealedSegment segment, long from, long to) throws IOException {
        SealedSegmentCache.Open open = sealedSegments.acquire(segment);
        try {
            SegmentIndex.Span span = open.index().span(from, segment.limitIndex());
            List<LogEntry> found = readFrames(open.file().file(), segment.path(), segment.key(), span, from, to);
            return open.isIntact() ? found : liveEntries(found, segment, span);
        } catch (CorruptLogException e) {
            sealedSegments.markCorrupt(segment);
            throw e;
        } finally {
            open.file().release();
        }
    }

    /**
     * Returns the leading entries that are still live. If a truncation frame is lost, truncated entries still seem
     * present.
     */
    private List<LogEntry> liveEntries(List<LogEntry> found, SealedSegment segment, SegmentIndex.Span span)
            throws CorruptLogException {
        int count = 0;
        for (LogEntry entry : found) {
            if (entry.term() != terms.termAt(entry.index())) {
                break;
            }
            count++;
        }
        if (count == 0) {
            throw new CorruptLogException(
                    segment.path(),
                    span.offset(),
                    found.get(0).index(),
                    "this entry was overwritten, and the entry that replaced it is lost.");
        }
        return found.subList(0, count);
    }

    /**
     * Reads entries from one segment.
     *
     * @throws CorruptLogException if the first entry is corrupt
     */
    public static List<LogEntry> readFrames(
            Disk.File file, Path path, SegmentKey key, SegmentIndex.Span span, long from, long to) throws IOException {
        return readFrames(
                new FrameCursor(file, key, span.offset(), span.endOffset(), WINDOW_BYTES), path, span, from, to);
    }

    private static List<LogEntry> readFrames(FrameCursor cursor, Path path, SegmentIndex.Span span, long from, long to)
            throws IOException {
        long last = Math.min(to, span.limitIndex() - 1);
        Entries.Builder found = new Entries.Builder();
        try {
            while (from + found.size() <= last && cursor.position() < span.endOffset()) {
                found.addAll(cursor.next().entries(from + found.size(), last));
            }
        } catch (BadFrameException e) {
            if (found.size() == 0) {
                throw new CorruptLogException(path, e.offset(), e.index() > 0 ? e.index() : from, e.what());
            }
            return found.build(); // the next read reports the corruption
        }
        List<LogEntry> entries = found.build();
        if (entries.isEmpty() || entries.get(0).index() != from) {
            throw new CorruptLogException(path, span.offset(), from, "the entry was not found at its indexed offset.");
        }
        return entries;
    }

    /** Reads an entry that the log is known to hold. */
    public LogEntry readOne(long index) throws IOException {
        return read(index, index, Integer.MAX_VALUE).get(0);
    }
}
