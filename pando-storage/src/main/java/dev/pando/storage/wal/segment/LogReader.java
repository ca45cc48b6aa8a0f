package dev.pando.storage.wal.segment;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.TermIndex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads entries by index: one read of the disk for about 64 KiB, or for a larger entry. Thread-safe. */
public final class LogReader {
    /** Enough for what lies between two points of an index, unless it is a single large entry or was mostly cut. */
    private static final int WINDOW_BYTES = SegmentIndex.INTERVAL_BYTES + 2 * FrameHeader.MAX_SHARED_BYTES;

    /** Of one read past the system's cache, where nothing is read ahead. */
    private static final int UNCACHED_WINDOW_BYTES = 252 << 10;

    private final Disk disk;
    private final SegmentChain chain;
    private final SealedSegmentCache sealedSegments;

    /** Of the whole log, as it is now. */
    private final TermIndex terms;

    public LogReader(Disk disk, SegmentChain chain, SealedSegmentCache sealedSegments, TermIndex terms) {
        this.disk = disk;
        this.chain = chain;
        this.sealedSegments = sealedSegments;
        this.terms = terms;
    }

    /** As {@link dev.pando.storage.LogStore#read} says. */
    public List<LogEntry> read(long from, long to, int maxBytes) throws IOException {
        Entries.Builder found = new Entries.Builder();
        long room = maxBytes;
        while (from + found.size() <= to) {
            List<LogEntry> more = readSpan(from + found.size(), to);
            if (more.isEmpty()) {
                break;
            }
            if (Entries.bytesOf(more) > room) {
                found.addAll(more.subList(0, Math.max(sizeWithin(more, room), found.size() == 0 ? 1 : 0)));
                break;
            }
            found.addAll(more);
            room -= Entries.bytesOf(more);
        }
        return found.build();
    }

    /** How many from the first on have no more than so many bytes together. */
    private static int sizeWithin(List<LogEntry> entries, long maxBytes) {
        int size = 0;
        long room = maxBytes;
        for (EntryRun run : Entries.runsOf(entries)) {
            size += run.sizeWithin(room);
            room -= run.bytes();
        }
        return size;
    }

    /** As {@link dev.pando.storage.LogStore#readOnce} says. */
    public List<LogEntry> readOnce(long from, long to, int maxBytes) throws IOException {
        List<LogEntry> found = chain.locate(from) instanceof SegmentChain.InSealed sealed
                ? readUncached(sealed.segment(), from, to, maxBytes)
                : List.of();
        return found.isEmpty() ? read(from, to, maxBytes) : found;
    }

    /** Empty where anything is out of the ordinary: {@link #read} sees to that. */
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
                    break; // at damage, or at the last that is wanted
                }
            }
        }
        return found.build();
    }

    /** Those with these entries, as many as so many bytes of the file hold; none of a segment that is known to be damaged. */
    private List<SegmentIndex.Span> spansWithin(SealedSegment segment, long from, long to, int maxBytes)
            throws IOException {
        SealedSegmentCache.Open open = sealedSegments.acquire(segment);
        open.file().release();
        List<SegmentIndex.Span> spans = new ArrayList<>();
        long next = from;
        long bytes = 0;
        while (open.isWhole() && next <= to && next < segment.limitIndex()) {
            SegmentIndex.Span span = open.index().span(next, segment.limitIndex());
            bytes += span.endOffset() - span.offset();
            if (bytes > maxBytes || span.limitIndex() <= next) {
                break;
            }
            spans.add(span);
            next = span.limitIndex();
        }
        return spans;
    }

    /** Entries from an index on, as far as one read goes; empty if the log has none. */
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
            } catch (NoSuchFileException e) {
                if (chain.contains(segment)) {
                    throw new CorruptLogException(segment.path(), 0, from, "the file is missing.");
                } // else it was dropped after a cut, and the entry is elsewhere or gone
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
            return open.isWhole() ? found : ofTheLog(found, segment, span);
        } catch (CorruptLogException e) {
            sealedSegments.distrust(segment);
            throw e;
        } finally {
            open.file().release();
        }
    }

    /** Where a cut is lost, what it had cut still seems to be there: only those before it are given out. */
    private List<LogEntry> ofTheLog(List<LogEntry> found, SealedSegment segment, SegmentIndex.Span span)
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
                    segment.path(), span.offset(), found.get(0).index(), "what took the entry's place is lost.");
        }
        return found.subList(0, count);
    }

    /**
     * Reads entries of one segment.
     *
     * @throws CorruptLogException if the first of them is damaged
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
            return found.build(); // whoever reads on from there is told
        }
        List<LogEntry> entries = found.build();
        if (entries.isEmpty() || entries.get(0).index() != from) {
            throw new CorruptLogException(path, span.offset(), from, "the entry is not where it should be.");
        }
        return entries;
    }

    /** An entry that the log has. */
    public LogEntry readOne(long index) throws IOException {
        return read(index, index, Integer.MAX_VALUE).get(0);
    }
}
