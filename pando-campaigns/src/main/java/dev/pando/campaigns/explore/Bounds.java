package dev.pando.campaigns.explore;

/**
 * The bounds of an exploration, within which it is exhaustive.
 *
 * @param start the initial state
 * @param network the delivery guarantees of the network
 * @param members the number of members, 1 to 5
 * @param terms the number of terms allowed beyond the initial one; every member may campaign in each
 * @param entries the number of entries proposed, on any leader
 * @param crashes the number of times a member crashes and restarts
 * @param losses the number of times a leader is told that a member is unreachable, so that messages in flight may be
 *     lost or late
 * @param heartbeats the number of heartbeats
 * @param changes the number of single-member configuration changes started
 * @param jointChanges the number of changes of two voters at once started
 * @param compactions the number of times a member takes a snapshot and compacts its log; any member with a lower commit
 *     index may fetch that snapshot at any time
 * @param campaigns the total number of campaigns; 15 means as many as {@code terms} allows, which does not bound
 *     pre-votes
 * @param window the number of append requests with entries that a leader may have in flight to each member
 * @param bytesPerRequest the limit on entry bytes per request; 1 means one entry per request
 * @param isDiskSlow whether other events may happen during a disk write; if false, a member with a pending disk
 *     operation does nothing else until the operation completes or the member crashes
 * @param preVote whether members run a pre-vote before campaigning
 * @param announces whether every follower awaits every entry, so that leaders announce their durable indexes
 * @param reads whether a read may begin, in any state and in any way
 * @param maxStates the number of states at which the exploration stops
 */
public record Bounds(
        Start start,
        Network network,
        int members,
        int terms,
        int entries,
        int crashes,
        int losses,
        int heartbeats,
        int changes,
        int jointChanges,
        int compactions,
        int campaigns,
        int window,
        int bytesPerRequest,
        boolean isDiskSlow,
        boolean preVote,
        boolean announces,
        boolean reads,
        int maxStates) {
    static final int MOST_MEMBERS = 5;

    /** The largest bound: each counter has 4 bits in a state. */
    static final int MOST = 15;

    /** Three voters, with no events allowed except message deliveries and disk writes. */
    public static final Bounds NONE = new Bounds(
            Start.FORMED,
            Network.UNORDERED,
            3,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            MOST,
            4,
            1 << 20,
            false,
            false,
            false,
            false,
            Integer.MAX_VALUE - 8);

    public Bounds {
        if (members < 1 || members > MOST_MEMBERS) {
            throw new IllegalArgumentException(
                    "The number of members to explore must be 1 to 5, but was " + members + ".");
        }
        for (int count :
                new int[] {terms, entries, crashes, losses, heartbeats, changes, jointChanges, compactions, campaigns
                }) {
            if (count < 0 || count > MOST) {
                throw new IllegalArgumentException("Each bound must be 0 to " + MOST + ", but one was " + count + ".");
            }
        }
        if (preVote && campaigns == MOST) {
            throw new IllegalArgumentException(
                    "Pre-votes can repeat indefinitely, so pre-vote requires a limit on the number of " + "campaigns.");
        }
        if (start == Start.UNEQUAL_LOGS && members != 3) {
            throw new IllegalArgumentException(
                    "Starting with unequal logs requires 3 members, but the bounds have " + members + ".");
        }
    }
}
