package dev.pando.storage.wal.format;

/**
 * A place in a log that only grows: below it everything was once durable.
 *
 * @param sequence of a segment, 0 for none
 * @param offset in that segment's file
 */
public record LogPosition(long sequence, long offset) {
    public static final LogPosition NONE = new LogPosition(0, 0);

    /** The log had come to a segment that is lost: nobody knows where it ended there. For what is in memory, not for the disk. */
    public static LogPosition somewhereIn(long sequence) {
        return new LogPosition(sequence, Long.MAX_VALUE);
    }

    /** Whether it says nothing but that the log had come to the segment. */
    public boolean isSomewhere() {
        return offset == Long.MAX_VALUE;
    }

    /** The offset in this segment below which everything was durable; 0 if the position says nothing of it. */
    public long within(long segment) {
        return segment == sequence ? offset : 0;
    }
}
