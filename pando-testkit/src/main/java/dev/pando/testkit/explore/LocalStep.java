package dev.pando.testkit.explore;

/**
 * The result of an action on a member.
 *
 * @param next the number of the member's resulting state
 * @param sent the numbers of the messages that it sends
 * @param news flags for the changes that the global properties must check; see the constants
 */
@SuppressWarnings("ArrayRecordComponent") // steps are never compared
record LocalStep(int next, int[] sent, int news) {
    static final int ELECTED = 1;
    static final int COMMITTED = 2;
    static final int LOG_CHANGED = 4;
    static final int ACKNOWLEDGED = 8;

    /** The result of an action that is impossible or changes nothing. */
    static final LocalStep NOTHING = new LocalStep(-1, new int[0], 0);

    boolean has(int what) {
        return (news & what) != 0;
    }
}
