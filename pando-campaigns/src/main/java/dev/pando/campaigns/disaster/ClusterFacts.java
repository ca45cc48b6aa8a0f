package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.core.membership.ClusterId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Oracle} knows about one Raft cluster. A group's name can pass through several clusters, because each
 * recovery, restore or re-creation makes a new one.
 *
 * <p>A {@link BitSet} here holds the numbers of writes (see {@link WriteSet}). A cluster is <i>rewound</i> once the
 * operator has installed a disk copy of one of its replicas. That replica has forgotten what it acknowledged after the
 * copy was taken, so Raft no longer guarantees those later writes.
 */
final class ClusterFacts {
    /** The time of an event that has not happened. It is later than every real time. */
    static final long NEVER = Long.MAX_VALUE;

    /** How long before its successor starts a cluster may have been stopped, and still count as working. */
    private static final long STOP_TOLERANCE_NANOS = 3 * SECOND;

    final String group;
    final ClusterId id;

    /** The writes that responses of this cluster have shown, and those that its survivor had before a recovery. */
    final BitSet acknowledged = new BitSet();

    /**
     * The writes that were acknowledged before every installed disk copy was taken; null unless the cluster is rewound.
     */
    private @Nullable BitSet inEveryCopy;

    /** The clusters that this one took the name from although nothing allowed that, each with the explanation. */
    final Map<ClusterFacts, String> displaced = new LinkedHashMap<>();

    /** The cluster that this one was recovered from; null if no recovery created this one. */
    @Nullable ClusterFacts predecessor;

    /** The copied directory in which the recovery ran; null if it ran in an original, or there was none. */
    @Nullable DiskCopy recoveredOn;

    /** When the recovery created this cluster, or {@link #NEVER}. */
    long recoveredNanos = NEVER;

    /** The latest period in which a leader had a quorum without interruption. */
    private long worksFromNanos = NEVER;

    private long worksUntilNanos;
    private boolean hadQuorumAtLastSample;

    /** The hosts of the quorum at the end of that period. */
    private List<OperatedHost> lastQuorum = List.of();

    /** Whether {@link dev.pando.Host#member} has returned one of its members. */
    boolean hasRun;

    /** Whether the operator has wiped the disk of its only voter. A removed member may still have had its files then. */
    boolean hasLostOnlyVoter;

    ClusterFacts(String group, ClusterId id) {
        this.group = group;
        this.id = id;
    }

    /** Returns whether this cluster descends from the other through one or more recoveries. */
    boolean succeeds(ClusterFacts other) {
        return predecessor != null && (predecessor == other || predecessor.succeeds(other));
    }

    /** @param quorum the hosts of a leader's connected voters; empty if those are no majority */
    void sampleQuorum(List<OperatedHost> quorum, long nowNanos) {
        if (!quorum.isEmpty()) {
            if (!hadQuorumAtLastSample) {
                worksFromNanos = nowNanos;
            }
            worksUntilNanos = nowNanos;
            lastQuorum = quorum;
        }
        hadQuorumAtLastSample = !quorum.isEmpty();
    }

    /**
     * Returns whether the cluster had a quorum during the whole period. Pando stops a cluster that loses its name
     * before it starts the successor. The quorum may therefore end shortly before the period does, unless a fault
     * explains that.
     */
    boolean workedThroughout(long fromNanos, long untilNanos, Contacts contacts) {
        boolean workedAtStart = worksFromNanos <= fromNanos && worksUntilNanos > fromNanos;
        boolean workedNearEnd = worksUntilNanos > untilNanos - STOP_TOLERANCE_NANOS;
        // since() is the start of two hosts' current contact. A start after the quorum ended shows a fault.
        boolean quorumStayedConnected =
                lastQuorum.stream().allMatch(host -> contacts.since(host, lastQuorum.get(0)) <= worksUntilNanos);
        return workedAtStart && workedNearEnd && quorumStayedConnected && !isRewound();
    }

    /** Records that a replica starts from a copy, which was taken when these writes had been acknowledged. */
    void rewindTo(BitSet writes) {
        if (inEveryCopy == null) {
            inEveryCopy = (BitSet) writes.clone();
        }
        inEveryCopy.and(writes);
    }

    boolean isRewound() {
        return inEveryCopy != null;
    }

    /** Returns those of the given writes that the cluster must still have: all of them, unless it is rewound. */
    BitSet guaranteed(BitSet writes) {
        BitSet guaranteed = (BitSet) writes.clone();
        if (inEveryCopy != null) {
            guaranteed.and(inEveryCopy);
        }
        return guaranteed;
    }

    @Override
    public String toString() {
        return group + " (cluster " + id + ")";
    }
}
