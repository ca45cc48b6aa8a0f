package dev.pando.campaigns.explore;

/**
 * The result of applying an {@link Action} to one member in the model checker.
 *
 * @param next the id in {@link LocalSteps} of the member's resulting state
 * @param sent the ids in {@link Messages} of the messages that the member sends
 * @param changes a bit set of {@link #ELECTED}, {@link #COMMITTED}, {@link #LOG_CHANGED} and {@link #ACKNOWLEDGED},
 *     which tells {@link WorldProperties} what to check
 */
@SuppressWarnings("ArrayRecordComponent") // steps are never compared
record LocalStep(int next, int[] sent, int changes) {
    static final int ELECTED = 1;
    static final int COMMITTED = 2;
    static final int LOG_CHANGED = 4;
    static final int ACKNOWLEDGED = 8;

    /** The result of an action that is impossible or changes nothing. */
    static final LocalStep NOTHING = new LocalStep(-1, new int[0], 0);

    boolean has(int what) {
        return (changes & what) != 0;
    }
}
