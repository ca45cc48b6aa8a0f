package dev.pando.runtime.statemachine.instance;

/**
 * A state machine's factory may put data into its empty directory; see {@code InitialFiles}. Those files are not in
 * the log, so two members could start from different states. An origin identifies the files from which a state has
 * grown.
 *
 * <p>Each call of a factory whose store declares such data creates a new random origin. A member that restores a
 * checkpoint takes on the checkpoint's origin. Members with the same known origin have therefore started from the same
 * state.
 */
public record Origin(long id) {
    /**
     * The store does not say whether it has initial data. Unlike {@link #EMPTY}, this origin makes no member of 0.4
     * halt. Such a member takes any file for data, and copies the checkpoint of a leader with this origin.
     */
    public static final Origin UNDECLARED = new Origin(-1);

    /** The store has declared that it has no initial data. */
    public static final Origin EMPTY = new Origin(0);

    /** The state comes from a snapshot that records no origin. */
    static final Origin UNKNOWN = new Origin(1);

    /** Returns a new origin, whose id is above those of the constants. */
    public static Origin ofFiles(long random) {
        long nonNegative = random >>> 1;
        return new Origin(Math.max(UNKNOWN.id + 1, nonNegative));
    }

    /** Returns whether a follower with this origin may have another state than its leader. */
    public boolean conflictsWith(Origin leaderOrigin) {
        if (equals(UNKNOWN) || equals(leaderOrigin)) {
            return false;
        }
        return hasFiles() || leaderOrigin.hasFiles();
    }

    public boolean hasFiles() {
        return id > UNKNOWN.id;
    }
}
