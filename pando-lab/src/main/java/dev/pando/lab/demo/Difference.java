package dev.pando.lab.demo;

/**
 * Counts the differences between a member's Raft log and the lines of the demo's input file, which were appended to it
 * as one entry each by several clients (senders).
 *
 * @param missing lines that are not in the log
 * @param invented entries that no sender appended
 * @param repeated duplicates: entries that occur more often than they were appended
 * @param outOfOrder entries that follow an entry which the same sender appended later
 */
public record Difference(long missing, long invented, long repeated, long outOfOrder) {
    public static final Difference NONE = new Difference(0, 0, 0, 0);

    public Difference plus(Difference other) {
        return new Difference(
                missing + other.missing,
                invented + other.invented,
                repeated + other.repeated,
                outOfOrder + other.outOfOrder);
    }

    /** Returns the maximum of each count, to summarize several logs of the same input. */
    public Difference worst(Difference other) {
        return new Difference(
                Math.max(missing, other.missing),
                Math.max(invented, other.invented),
                Math.max(repeated, other.repeated),
                Math.max(outOfOrder, other.outOfOrder));
    }
}
