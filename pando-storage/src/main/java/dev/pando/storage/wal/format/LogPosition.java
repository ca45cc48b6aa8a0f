package dev.pando.storage.wal.format;

/**
 * A byte position in the log's segment files, below which everything was once durable. It only moves forward.
 *
 * @param sequence the segment's sequence number; 0 for none
 * @param offset the offset in that segment's file
 */
public record LogPosition(long sequence, long offset) {
    public static final LogPosition NONE = new LogPosition(0, 0);

    /** Returns a position at an unknown offset in a lost segment. Used only in memory, and never persisted. */
    public static LogPosition unknownOffsetIn(long sequence) {
        return new LogPosition(sequence, Long.MAX_VALUE);
    }

    /** Returns whether only the segment is known, and not the offset. */
    public boolean isOffsetUnknown() {
        return offset == Long.MAX_VALUE;
    }

    /** Returns the offset below which a segment was durable; 0 if this position is in another segment. */
    public long within(long segment) {
        return segment == sequence ? offset : 0;
    }
}
