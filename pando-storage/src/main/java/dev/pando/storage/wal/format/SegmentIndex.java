package dev.pando.storage.wal.format;

import java.util.ArrayList;
import java.util.List;

/**
 * A sparse map from entry index to file offset for a segment's live (not truncated) entries, with an index point about
 * every 32 KiB. A point covers the entries up to the next point. A truncation always starts a new point, so a lookup
 * finds the newest copy of an entry and never a truncated one. Also records the segment's terms and configuration
 * entries. Not thread-safe.
 */
public final class SegmentIndex {
    /** The normal distance between points. A read skips at most this many bytes plus one frame. */
    public static final int INTERVAL_BYTES = 32 << 10;

    private final LongList indexes = new LongList();
    private final LongList offsets = new LongList();
    private final TermIndex runs = new TermIndex();
    private final List<Place> configurations = new ArrayList<>();

    /** The end of the log, considering this segment and earlier ones. */
    private LogEnd end;

    /** The offset at which the last frame ends. */
    private long endOffset;

    private boolean pointDue = true;

    /** An entry's index and the offset of the frame that holds it. */
    public record Place(long index, long offset) {}

    /**
     * The range of the file to read for a lookup.
     *
     * @param offset the offset of the first frame to read
     * @param endOffset the offset at which the last frame to read ends
     * @param limitIndex entries from this index onwards need another lookup
     */
    public record Span(long offset, long endOffset, long limitIndex) {}

    /** @param before the end of the log before the segment's first frame */
    public SegmentIndex(LogEnd before, long firstFrameOffset) {
        this.end = before;
        this.endOffset = firstFrameOffset;
    }

    /**
     * Adds a frame to the index.
     *
     * @param after the end of the log after the frame
     * @param configurationIndexes the indexes of the frame's configuration entries
     */
    public void apply(FrameHeader frame, long offset, LogEnd after, List<Long> configurationIndexes) {
        if (frame.firstIndex() <= end.index()) {
            truncate(frame.firstIndex());
        }
        if (frame.count() > 0) {
            if (pointDue || offset - offsets.get(offsets.size() - 1) >= INTERVAL_BYTES || isLarge(frame)) {
                addPoint(frame.firstIndex(), offset);
            }
            runs.append(frame.firstIndex(), frame.term());
            for (long index : configurationIndexes) {
                addConfiguration(index, offset);
            }
        }
        end = after;
        endOffset = offset + frame.alignedLength();
    }

    private void truncate(long firstIndex) {
        indexes.shrinkTo(indexes.floor(firstIndex - 1) + 1);
        offsets.shrinkTo(indexes.size());
        runs.truncate(firstIndex);
        configurations.removeIf(place -> place.index() >= firstIndex);
        pointDue = true;
    }

    private static boolean isLarge(FrameHeader frame) {
        return frame.length() > FrameHeader.MAX_SHARED_BYTES;
    }

    /** Makes the next frame with entries start a new point. */
    void startPoint() {
        pointDue = true;
    }

    void addPoint(long index, long offset) {
        indexes.add(index);
        offsets.add(offset);
        pointDue = false;
    }

    void addConfiguration(long index, long offset) {
        configurations.add(new Place(index, offset));
    }

    /** Sets the end from an index file, instead of deriving it from frames. */
    void endAt(LogEnd newEnd, long newEndOffset) {
        end = newEnd;
        endOffset = newEndOffset;
    }

    /**
     * Returns the range to read for an entry that this segment holds.
     *
     * @param limitIndex entries from this index onwards are no longer live
     */
    public Span span(long index, long limitIndex) {
        int point = indexes.floor(index);
        boolean last = point == indexes.size() - 1;
        return new Span(
                offsets.get(point),
                last ? endOffset : offsets.get(point + 1),
                Math.min(limitIndex, last ? end.index() + 1 : indexes.get(point + 1)));
    }

    public LogEnd end() {
        return end;
    }

    public long endOffset() {
        return endOffset;
    }

    public TermIndex runs() {
        return runs;
    }

    public List<Place> configurations() {
        return configurations;
    }

    public int points() {
        return indexes.size();
    }

    Place point(int number) {
        return new Place(indexes.get(number), offsets.get(number));
    }
}
