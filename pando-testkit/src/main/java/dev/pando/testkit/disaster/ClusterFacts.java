package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;

import dev.pando.core.membership.ClusterId;
import java.util.BitSet;
import java.util.LinkedHashMap;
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

    /** Whether {@link dev.pando.Host#member} has returned one of its members. */
    boolean hasRun;

    ClusterFacts(String group, ClusterId id) {
        this.group = group;
        this.id = id;
    }

    boolean succeeds(ClusterFacts other) {
        return predecessor != null && (predecessor == other || predecessor.succeeds(other));
    }

    void sampleWorks(boolean worksNow, long nowNanos) {
        if (worksNow) {
            worksFromNanos = works ? worksFromNanos : nowNanos;
            worksUntilNanos = nowNanos;
        }
        works = worksNow;
    }

    /** A cluster that loses its name may stop just before its successor starts, so the last moments do not count. */
    boolean workedThroughout(long fromNanos, long untilNanos) {
        return worksFromNanos <= fromNanos && worksUntilNanos > Math.max(fromNanos, untilNanos - SECOND / 5);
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
