package dev.pando.core;

/**
 * Settings of the Raft core. Time is counted in ticks.
 *
 * @param tickMs the length of a tick in milliseconds; the core itself only counts ticks
 * @param electionTicks the election timeout. Followers start an election, in turn, after this long without contact from
 *     a leader (§3.4). A leader steps down after this long without a majority (§6.2)
 * @param heartbeatTicks the longest interval between a leader's requests to a follower
 * @param maxAppendBytes the most record bytes in one request; a larger entry is sent alone
 * @param maxInflightMessages the most unacknowledged requests to one follower
 * @param maxInflightBytes the most record bytes in unacknowledged requests to one follower; one request may exceed it
 * @param maxUncommittedBytes the uncommitted record bytes at which a leader rejects further proposals
 * @param cacheBytes the record bytes kept in memory for slightly lagging followers. Only a small part is used for
 *     entries that all followers have. Entries that are not yet durable or committed are kept regardless
 * @param preVote whether to run a pre-vote before each election (§9.6); always on in production
 */
public record CoreOptions(
        int tickMs,
        int electionTicks,
        int heartbeatTicks,
        int maxAppendBytes,
        int maxInflightMessages,
        int maxInflightBytes,
        long maxUncommittedBytes,
        long cacheBytes,
        boolean preVote) {

    public static final CoreOptions DEFAULT =
            new CoreOptions(50, 20, 2, 1 << 20, 256, 8 << 20, 64 << 20, 32 << 20, true);

    public CoreOptions {
        require(tickMs >= 1, "tickMs must be 1 or more");
        require(heartbeatTicks >= 1, "heartbeatTicks must be 1 or more");
        require(electionTicks >= 3 * heartbeatTicks, "electionTicks must be 3 times heartbeatTicks or more");
        require(maxAppendBytes >= 1, "maxAppendBytes must be 1 or more");
        require(maxInflightMessages >= 1, "maxInflightMessages must be 1 or more");
        require(maxInflightBytes >= 1, "maxInflightBytes must be 1 or more");
        require(maxUncommittedBytes >= 1, "maxUncommittedBytes must be 1 or more");
        require(cacheBytes >= 0, "cacheBytes must be 0 or more");
    }

    /** Returns for how many ticks a link counts as busy after an {@link Event.InTransit}. */
    public int transitTicks() {
        return Math.max(2, electionTicks / 4);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message + ".");
        }
    }
}
