package dev.pando.testkit.disaster;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the oracle knows about a host's data directory. A copy of the directory gets a copy of these facts. */
final class DirectoryFacts {
    /** The same in all copies of a directory. */
    final Object hostId;

    /** The clusters that have run on this directory. */
    final Set<ClusterFacts> seen = new LinkedHashSet<>();

    /** For each cluster, writes that its replica here is known to have on disk. */
    final Map<ClusterFacts, BitSet> stored = new LinkedHashMap<>();

    @Nullable FleetFacts fleet;

    /** The highest index that the replica of the metadata group has applied. */
    long metadataIndex;

    /** The host beside which the operator has started this copy; null for an original. */
    @Nullable OperatedHost original;

    DirectoryFacts() {
        this(new Object());
    }

    private DirectoryFacts(Object hostId) {
        this.hostId = hostId;
    }

    /** Returns whether a replica here belongs to a cluster of which the operator has started an earlier copy. */
    boolean mayHaveForkedLog() {
        return (fleet != null && fleet.safeIndex != Long.MAX_VALUE)
                || seen.stream().anyMatch(ClusterFacts::isRewound);
    }

    DirectoryFacts copy() {
        DirectoryFacts copy = new DirectoryFacts(hostId);
        copy.seen.addAll(seen);
        copy.stored.putAll(stored);
        copy.fleet = fleet;
        copy.metadataIndex = metadataIndex;
        copy.original = original;
        return copy;
    }
}
