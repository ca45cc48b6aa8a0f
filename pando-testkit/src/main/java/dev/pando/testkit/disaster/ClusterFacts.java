package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;

import dev.pando.core.membership.ClusterId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the oracle knows about one cluster of a group's name. */
final class ClusterFacts {
    static final long NEVER = Long.MAX_VALUE;

    final String group;
    final ClusterId id;

    /** The writes that responses of this cluster have shown, and those that its survivor had before a recovery. */
    final BitSet acknowledged = new BitSet();

    /** The writes that predate each copy of a replica that the operator has started; null if there is none. */
    private @Nullable BitSet inEveryCopy;

    /** The clusters that this one took the name from although nothing allowed that, each with the explanation. */
    final Map<ClusterFacts, String> displaced = new LinkedHashMap<>();

    /** The cluster that this one was recovered from. */
    @Nullable ClusterFacts predecessor;

    long recoveredNanos = NEVER;

    /** The latest period in which a leader had a quorum without interruption. */
    private long worksFromNanos = NEVER;

    private long worksUntilNanos;
    private boolean works;

    /** The hosts of the quorum at the end of that period. */
    private List<OperatedHost> lastQuorum = List.of();

    /** Whether {@link dev.pando.Host#member} has returned one of its members. */
    boolean hasRun;

    ClusterFacts(String group, ClusterId id) {
        this.group = group;
        this.id = id;
    }

    boolean succeeds(ClusterFacts other) {
        return predecessor != null && (predecessor == other || predecessor.succeeds(other));
    }

    /** @param quorum the hosts of a leader's connected voters; empty if those are no majority */
    void sampleQuorum(List<OperatedHost> quorum, long nowNanos) {
        if (!quorum.isEmpty()) {
            worksFromNanos = works ? worksFromNanos : nowNanos;
            worksUntilNanos = nowNanos;
            lastQuorum = quorum;
        }
        works = !quorum.isEmpty();
    }

    /** A cluster that loses its name is stopped before its successor starts, so a recent stop without a fault is no break. */
    boolean workedThroughout(long fromNanos, long untilNanos, Contacts contacts) {
        boolean hasNoFault = !isRewound()
                && lastQuorum.stream().allMatch(host -> contacts.since(host, lastQuorum.get(0)) <= worksUntilNanos);
        return worksFromNanos <= fromNanos
                && worksUntilNanos > Math.max(fromNanos, untilNanos - 3 * SECOND)
                && hasNoFault;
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

    /** Returns those of the writes whose quorum no copy has undermined. */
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
