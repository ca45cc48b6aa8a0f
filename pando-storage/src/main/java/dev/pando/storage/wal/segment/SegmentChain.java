package dev.pando.storage.wal.segment;

import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The segments that make up the log: the sealed ones, then the active one. Locates the newest copy of an entry. The log
 * writer thread updates it after each change is durable; any thread may read it.
 */
public final class SegmentChain {
    /** Ascending and contiguous: each segment's limit is the next one's first index. */
    private final List<SealedSegment> sealed;

    private ActiveSegment active;

    /**
     * Entries up to here are no longer served, although a segment may still hold them; {@link LogEnd#EMPTY} if none.
     */
    private LogEnd hiddenUpTo = LogEnd.EMPTY;

    public SegmentChain(List<SealedSegment> sealed, ActiveSegment active) {
        this.sealed = new ArrayList<>(sealed);
        this.active = active;
    }

    /** A sealed segment and the header of its successor, without the configuration. */
    public record Sealed(SealedSegment segment, SegmentHeader next) {}

    sealed interface Location {}

    record InSealed(SealedSegment segment) implements Location {}

    /** A location in the active segment. The caller must release the file. */
    record InActive(RefCountedFile file, Path path, SegmentKey key, SegmentIndex.Span span) implements Location {}

    /** Returns the end of the log before the first stored entry. */
    public synchronized LogEnd base() {
        LogEnd before = sealed.isEmpty()
                ? active.header().before()
                : sealed.get(0).header().before();
        return hiddenUpTo.index() > before.index() ? hiddenUpTo : before;
    }

    /** Stops serving the entries up to and including the given one. */
    public synchronized void hideUpTo(LogEnd end) {
        hiddenUpTo = end;
    }

    /** Returns the total size of the segments, each up to its last frame. */
    public synchronized long bytes() {
        long bytes = active.index().endOffset();
        for (SealedSegment segment : sealed) {
            bytes += segment.end();
        }
        return bytes;
    }

    /** Like {@link #bytes}, but includes the unused part of the active segment. */
    public synchronized long bytesWithPreallocated() {
        return bytes() + active.header().segmentBytes() - active.index().endOffset();
    }

    /** Returns the last index of the newest sealed segment with no entry after this index, or else the base index. */
    public synchronized long boundaryUpTo(long upTo) {
        long boundary = base().index();
        for (int i = 0; i < sealed.size() && sealed.get(i).limitIndex() - 1 <= upTo; i++) {
            boundary = Math.max(boundary, sealed.get(i).limitIndex() - 1);
        }
        return boundary;
    }

    /**
     * Returns the last index of the newest sealed segment that this many bytes of entries up to {@code last} follow, or
     * else the base index.
     */
    public synchronized long boundaryKeeping(long bytes, long last) {
        long boundary = base().index();
        long remaining = bytesUpTo(last);
        for (SealedSegment segment : sealed) {
            remaining -= segment.end();
            if (remaining < bytes) {
                break;
            }
            boundary = Math.max(boundary, segment.limitIndex() - 1);
        }
        return boundary;
    }

    /** Returns the size of the log up to an index, rounded down to a sealed segment or an index point. */
    private long bytesUpTo(long last) {
        long bytes = 0;
        for (SealedSegment segment : sealed) {
            if (segment.limitIndex() - 1 > last) {
                return bytes;
            }
            bytes += segment.end();
        }
        SegmentIndex index = active.index();
        if (last >= index.end().index()) {
            return bytes + index.endOffset();
        }
        return last < active.header().firstIndex()
                ? bytes
                : bytes + index.span(last + 1, Long.MAX_VALUE).offset();
    }

    /**
     * Removes segments from the start of the log. Never removes the active segment.
     *
     * @param upTo only segments with no entry after this index are removed
     * @return the removed segments, oldest first
     */
    public synchronized List<SealedSegment> removeUpTo(long upTo) {
        int count = 0;
        while (count < sealed.size() && sealed.get(count).limitIndex() - 1 <= upTo) {
            count++;
        }
        List<SealedSegment> beginning = sealed.subList(0, count);
        List<SealedSegment> removed = List.copyOf(beginning);
        beginning.clear();
        return removed;
    }

    /**
     * Replaces all segments with a new active one.
     *
     * @param former the previous active segment, now sealed
     * @return the replaced segments, oldest first
     */
    public synchronized List<SealedSegment> restart(SealedSegment former, ActiveSegment next) {
        List<SealedSegment> obsolete = new ArrayList<>(sealed);
        obsolete.add(former);
        sealed.clear();
        active = next;
        return obsolete;
    }

    /** Locates an entry; returns null if the log does not hold it. */
    synchronized @Nullable Location locate(long index) throws IOException {
        if (index <= base().index() || index > active.index().end().index()) {
            return null;
        }
        if (index < active.header().firstIndex()) {
            return new InSealed(sealedWith(index));
        }
        SegmentIndex.Span span = active.index().span(index, Long.MAX_VALUE);
        return new InActive(
                active.file().retain(), active.path(), active.header().key(), span);
    }

    private SealedSegment sealedWith(long index) {
        int low = 0;
        int high = sealed.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (sealed.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return sealed.get(low);
    }

    /** Returns the sealed segment stored in a file; null if there is none or it was removed. */
    public synchronized @Nullable Sealed sealedAt(Path path) {
        for (int i = 0; i < sealed.size(); i++) {
            if (sealed.get(i).path().equals(path)) {
                boolean isLast = i + 1 == sealed.size();
                return new Sealed(
                        sealed.get(i),
                        isLast ? active.header() : sealed.get(i + 1).header());
            }
        }
        return null;
    }

    /**
     * Returns the first sealed segment with a higher sequence number whose entries are all served; null if there is
     * none.
     */
    public synchronized @Nullable SealedSegment sealedAfter(long sequence) {
        return sealed.stream()
                .filter(segment -> segment.sequence() > sequence && segment.firstIndex() > hiddenUpTo.index())
                .findFirst()
                .orElse(null);
    }

    public synchronized boolean contains(SealedSegment segment) {
        return sealed.stream().anyMatch(s -> s.sequence() == segment.sequence());
    }

    public synchronized ActiveSegment active() {
        return active;
    }

    /** Adds a frame to the active segment's index. */
    public synchronized void apply(FrameHeader frame, long offset, LogEnd after, List<Long> configurationIndexes) {
        active.index().apply(frame, offset, after, configurationIndexes);
    }

    /** Returns the predecessor for a new segment with this first index: the newest segment with an entry below it. */
    public synchronized @Nullable SealedSegment newestBelow(long firstIndex, @Nullable SealedSegment candidate) {
        if (candidate != null
                && candidate.firstIndex() < firstIndex
                && candidate.limitIndex() > candidate.firstIndex()) {
            return candidate;
        }
        for (int i = sealed.size() - 1; i >= 0; i--) {
            if (sealed.get(i).firstIndex() < firstIndex) {
                return sealed.get(i);
            }
        }
        return null;
    }

    /**
     * Appends a new active segment.
     *
     * @param former the previous active segment, now sealed
     * @return the segments that no longer have live entries
     */
    public synchronized List<SealedSegment> roll(SealedSegment former, ActiveSegment next) {
        List<SealedSegment> obsolete = new ArrayList<>();
        long limit = next.header().firstIndex();
        sealed.add(former);
        for (int i = sealed.size() - 1; i >= 0; i--) {
            SealedSegment segment = sealed.get(i);
            long live = Math.min(limit, segment.limitIndex());
            if (live <= segment.firstIndex()) {
                obsolete.add(segment);
                sealed.remove(i);
            } else if (live != segment.limitIndex()) {
                sealed.set(i, segment.withLimit(live));
            }
        }
        active = next;
        return obsolete;
    }
}
