package dev.pando.campaigns.explore;

/**
 * The result of applying an {@link Action} to one member in the model checker.
 *
 * @param next the id in {@link LocalSteps} of the member's resulting state
 * @param sent the ids in {@link Messages} of the messages that the member sends
 * @param changes a bit set of this class's constants, which tells {@link WorldProperties} what to check
 * @param readIndex the index that a read has received; 0 if none has
 */
@SuppressWarnings("ArrayRecordComponent") // steps are never compared
record LocalStep(int next, int[] sent, int changes, long readIndex) {
    static final int ELECTED = 1;
    static final int COMMITTED = 2;
    static final int LOG_CHANGED = 4;
    static final int ACKNOWLEDGED = 8;
    static final int READ_BEGAN = 16;
    static final int READ_ENDED = 32;

    /** The result of an action that is impossible or changes nothing. */
    static final LocalStep NOTHING = new LocalStep(-1, new int[0], 0, 0);

    boolean has(int what) {
        return (changes & what) != 0;
    }
}
