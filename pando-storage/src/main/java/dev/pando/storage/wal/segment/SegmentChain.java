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
 * The segments that make up the log: sealed ones, and the active one at the end. Says for an index where its newest copy
 * is. The log writer changes it, after what it says has become durable; any thread may ask.
 */
public final class SegmentChain {
    /** Ascending, without gaps: each one's limit is the first index of the next. */
    private final List<SealedSegment> sealed;

    private ActiveSegment active;

    /** Entries up to here are given out no more, though their segment may still have them; {@link LogEnd#EMPTY} where there are none. */
    private LogEnd givenUp = LogEnd.EMPTY;

    public SegmentChain(List<SealedSegment> sealed, ActiveSegment active) {
        this.sealed = new ArrayList<>(sealed);
        this.active = active;
    }

    /**
     * A sealed segment.
     *
     * @param next header of the one after it, without the configuration
     */
    public record Sealed(SealedSegment segment, SegmentHeader next) {}

    /** Where to read an entry. */
    sealed interface Location {}

    /** In a segment that is written to no more. */
    record InSealed(SealedSegment segment) implements Location {}

    /**
     * In the active segment.
     *
     * @param file to be released by whoever asked
     */
    record InActive(RefCountedFile file, Path path, SegmentKey key, SegmentIndex.Span span) implements Location {}

    /** Where the log stood before the first entry that is stored. */
    public synchronized LogEnd base() {
        LogEnd before = sealed.isEmpty()
                ? active.header().before()
                : sealed.get(0).header().before();
        return givenUp.index() > before.index() ? givenUp : before;
    }

    /** Nothing up to there is given out any more. */
    public synchronized void giveUpTo(LogEnd end) {
        givenUp = end;
    }

    /** Up to the last frame of each segment. */
    public synchronized long bytes() {
        long bytes = active.index().endOffset();
        for (SealedSegment segment : sealed) {
            bytes += segment.end();
        }
        return bytes;
    }

    /**
     * Takes segments away from the beginning, never the active one.
     *
     * @param upTo all entries of these segments are at this index or before
     * @return which, oldest first
     */
    public synchronized List<SealedSegment> dropUpTo(long upTo) {
        int count = 0;
        while (count < sealed.size() && sealed.get(count).limitIndex() - 1 <= upTo) {
            count++;
        }
        List<SealedSegment> beginning = sealed.subList(0, count);
        List<SealedSegment> dropped = List.copyOf(beginning);
        beginning.clear();
        return dropped;
    }

    /**
     * Puts a new segment in the place of all others.
     *
     * @param former the active one until now, sealed
     * @return all others, oldest first
     */
    public synchronized List<SealedSegment> restart(SealedSegment former, ActiveSegment next) {
        List<SealedSegment> dead = new ArrayList<>(sealed);
        dead.add(former);
        sealed.clear();
        active = next;
        return dead;
    }

    /** Null if the log has no such entry. */
    synchronized @Nullable Location locate(long index) throws IOException {
        if (index < firstIndex() || index > active.index().end().index()) {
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

    private long firstIndex() {
        return base().index() + 1;
    }

    /** The sealed segment of this file; null if it is none, or was dropped. */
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

    /** The first sealed segment with a higher number that is not given up in part; null if there is none. */
    public synchronized @Nullable SealedSegment sealedAfter(long sequence) {
        return sealed.stream()
                .filter(segment -> segment.sequence() > sequence && segment.firstIndex() > givenUp.index())
                .findFirst()
                .orElse(null);
    }

    public synchronized boolean contains(SealedSegment segment) {
        return sealed.stream().anyMatch(s -> s.sequence() == segment.sequence());
    }

    public synchronized ActiveSegment active() {
        return active;
    }

    /** Takes note of a frame of the active segment. */
    public synchronized void apply(FrameHeader frame, long offset, LogEnd after, List<Long> configurationIndexes) {
        active.index().apply(frame, offset, after, configurationIndexes);
    }

    /** Which segment a new one with this first index would follow: the newest that has an entry below it. */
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
     * Puts a new segment at the end.
     *
     * @param former the active one until now, sealed
     * @return segments that have no live entry any more
     */
    public synchronized List<SealedSegment> roll(SealedSegment former, ActiveSegment next) {
        List<SealedSegment> dead = new ArrayList<>();
        long limit = next.header().firstIndex();
        sealed.add(former);
        for (int i = sealed.size() - 1; i >= 0; i--) {
            SealedSegment segment = sealed.get(i);
            long live = Math.min(limit, segment.limitIndex());
            if (live <= segment.firstIndex()) {
                dead.add(segment);
                sealed.remove(i);
            } else if (live != segment.limitIndex()) {
                sealed.set(i, segment.withLimit(live));
            }
        }
        active = next;
        return dead;
    }
}
