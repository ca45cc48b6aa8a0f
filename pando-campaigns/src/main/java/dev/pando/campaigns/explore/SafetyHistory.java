package dev.pando.campaigns.explore;

/**
 * The past leaders and commits of the cluster, which {@link WorldProperties} checks and no single member knows.
 *
 * @param leaders the leader of each term, as its member number plus one, in the 4 bits starting at {@code 4 * term}
 * @param committed the id in {@link Logs} of the longest log ever known to be committed
 * @param committedIn the term in which each entry was committed, in the 4 bits starting at {@code 4 * index}
 * @param readFloor the length of the committed log when the waiting read began; {@link #NO_READ} before any read has
 *     changed a member's state, and {@link #READ_DONE} once that read has its index
 */
record SafetyHistory(long leaders, int committed, long committedIn, int readFloor) {
    static final int NO_READ = -1;
    static final int READ_DONE = 0;

    private static final int BITS = 4;

    /** Returns the member number of the term's leader plus one, or 0 if the term has no leader. */
    int leader(long term) {
        return at(leaders, term);
    }

    long committedIn(long index) {
        return at(committedIn, index);
    }

    SafetyHistory withLeader(long term, int member) {
        return new SafetyHistory(with(leaders, term, member + 1L), committed, committedIn, readFloor);
    }

    /** Records that the entries after {@code from}, up to {@code to}, were committed in {@code term}. */
    SafetyHistory withCommitted(int log, int from, int to, long term) {
        long terms = committedIn;
        for (int index = from + 1; index <= to; index++) {
            terms = with(terms, index, term);
        }
        return new SafetyHistory(leaders, log, terms, readFloor);
    }

    SafetyHistory withReadFloor(int floor) {
        return new SafetyHistory(leaders, committed, committedIn, floor);
    }

    /** Returns whether a leader was elected after this term. */
    boolean hasLeaderAfter(long term) {
        return leaders >>> (BITS * (term + 1)) != 0;
    }

    /** Returns this history with the member names permuted. */
    SafetyHistory renamed(int[] permutation) {
        long renamed = 0;
        for (int term = 0; term < Long.SIZE / BITS; term++) {
            int leader = leader(term);
            renamed = with(renamed, term, leader == 0 ? 0 : permutation[leader - 1] + 1L);
        }
        return new SafetyHistory(renamed, committed, committedIn, readFloor);
    }

    private static int at(long packed, long position) {
        return (int) (packed >>> (BITS * position)) & ((1 << BITS) - 1);
    }

    private static long with(long packed, long position, long value) {
        return packed | value << (BITS * position);
    }
}
