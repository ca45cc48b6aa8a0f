package dev.pando.runtime.bootstrap;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether all peers were empty at the same moment.
 *
 * <p>One response from each peer is not enough: disks that are lost and replaced one after another could make each peer
 * respond as empty while their cluster lives on. A process that responds as empty twice was empty in between. So every
 * peer's process must have responded twice, and all first responses must have arrived before any second request was sent.
 */
final class EmptyPeers {
    private final List<String> peers;
    private final Map<String, Interval> empty = new HashMap<>();

    /** A logical clock that orders requests and responses. */
    private long clock;

    /** One process was empty from the arrival of its first response until its latest request was sent. */
    private record Interval(long incarnation, long from, long until) {}

    EmptyPeers(List<String> peers) {
        this.peers = peers;
    }

    /** Returns the time to pass to {@link #respondedEmpty} for a request that is sent now. */
    long now() {
        return ++clock;
    }

    /** Returns whether this is the first of consecutive responses from one process. */
    boolean respondedEmpty(String peer, long incarnation, long requestedAt) {
        Interval before = empty.get(peer);
        long from = before != null && before.incarnation == incarnation ? before.from : now();
        empty.put(peer, new Interval(incarnation, from, requestedAt));
        return before == null || from != before.from;
    }

    /** Records any other outcome, including no response. */
    void forget(String peer) {
        empty.remove(peer);
    }

    boolean wereAllEmptyAtOnce() {
        long latestStart = 0;
        long earliestEnd = Long.MAX_VALUE;
        for (String peer : peers) {
            Interval interval = empty.get(peer);
            if (interval == null) {
                return false;
            }
            latestStart = Math.max(latestStart, interval.from);
            earliestEnd = Math.min(earliestEnd, interval.until);
        }
        return latestStart < earliestEnd;
    }
}
