package dev.pando.runtime.statemachine.offline;

/**
 * Chooses the term and the index at which a restored or recovered cluster continues. Applications use both as fencing
 * tokens, so they must exceed all that the old cluster has issued, and all that an earlier attempt from the same data
 * has issued. The data records neither, so both numbers are the time in microseconds since 1970. That clock outruns
 * any cluster, although each restart of a member may skip a million terms.
 *
 * <p>These numbers stay exact as JSON numbers until the year 2255.
 *
 * @param minIndexes the least number of indexes to skip, as the user has requested; 0 without a request
 * @param nowMs the time since the epoch
 */
public record Advance(long minIndexes, long nowMs) {
    /** Continues with the next term, and skips no index. For data that has no earlier cluster to outrun. */
    public static final Advance NONE = new Advance(0, 0);

    /** Keeps indexes exact in JSON readers that use doubles, even after several restores. */
    private static final long MAX_REQUESTED_INDEXES = 1_000_000_000_000_000L;

    /** The number of indexes or terms to skip if the data is already ahead of the clock. */
    private static final long SKIPPED_WITHOUT_CLOCK = 1_000_000_000;

    /** A time in 2001. A higher term was chosen by an earlier restore or recovery, and tells when that happened. */
    private static final long MIN_TIME_MICROS = 1_000_000_000_000_000L;

    public Advance {
        check(minIndexes);
    }

    /** @throws IllegalArgumentException if a user may not request that many indexes */
    public static void check(long minIndexes) {
        if (minIndexes < 0 || minIndexes > MAX_REQUESTED_INDEXES) {
            throw new IllegalArgumentException(
                    "The index can be advanced by 0 to " + MAX_REQUESTED_INDEXES + ", not by " + minIndexes + ".");
        }
    }

    public boolean isRequested() {
        return minIndexes > 0;
    }

    /** Returns the new cluster's first term. */
    public long termAfter(long lastTerm) {
        return nowMs == NONE.nowMs ? lastTerm + 1 : beyond(lastTerm, nowMs);
    }

    /**
     * Returns the last index to skip. A request may put the indexes of a restored cluster ahead of the clock. They then
     * keep that lead, so that a second attempt from the same data still outruns the first.
     *
     * @param lastTimeMs the time of the last entry, which replaces a clock that is behind it
     */
    public long lastSkipped(long lastIndex, long lastTerm, long lastTimeMs) {
        long nowMicros = nowMs * 1_000;
        boolean isTermATime = lastTerm >= MIN_TIME_MICROS && lastTerm < nowMicros;
        long lead = lastIndex + minIndexes - lastTerm;
        boolean hasLead = isRequested() ? lead > 0 : lead >= SKIPPED_WITHOUT_CLOCK;
        if (isTermATime && hasLead) {
            return nowMicros + lead;
        }
        long unused = beyond(lastIndex, Math.max(nowMs, lastTimeMs));
        return Math.max(unused, lastIndex + minIndexes);
    }

    private static long beyond(long last, long timeMs) {
        long byClock = timeMs * 1_000;
        return byClock > last ? byClock : last + SKIPPED_WITHOUT_CLOCK;
    }
}
