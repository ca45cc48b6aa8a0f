package dev.pando.campaigns.disaster;

import dev.pando.core.membership.ClusterId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Oracle} knows about a host's data directory. The simulated operator copies disks and rolls them back,
 * so these facts belong to the directory and not to the machine: a copy of the directory gets a copy of the facts.
 */
final class DirectoryFacts {
    /** A token that all copies of one directory share. It is compared by identity. */
    final Object hostId;

    /** The clusters that have run on this directory. */
    final Set<ClusterFacts> seen = new LinkedHashSet<>();

    /** For each cluster, writes that its replica here is known to have on disk. */
    final Map<ClusterFacts, BitSet> stored = new LinkedHashMap<>();

    /** The fleet that the directory was last seen in; null before it has entered one. */
    @Nullable FleetFacts fleet;

    /** The fleet that the host reported when it last started a replica of the metadata group; null if none. */
    @Nullable ClusterId fleetAtMetadataStart;

    /** The highest index that the replica of the metadata group has applied. */
    long metadataIndex;

    /** The metadata index that the replica had applied when it was first seen in {@link #fleet}; or 0. */
    long joinedIndex;

    /** The host beside which the operator has started this copy; null for an original. */
    @Nullable OperatedHost original;

    /** The machine on which the directory has last run a group; null before it has run one. */
    @Nullable OperatedHost servedOn;

    /**
     * The machine on which the directory had last run a group before it came to its present one; or null. It differs
     * from {@link #original} if that host had only stored the directory, whose files then do not name that host.
     */
    @Nullable OperatedHost servedBeforeOn;

    /** What has become of this copy; null for an original. */
    @Nullable DiskCopy diskCopy;

    DirectoryFacts() {
        this(new Object());
    }

    private DirectoryFacts(Object hostId) {
        this.hostId = hostId;
    }

    /**
     * Returns whether a log here may contradict another replica's committed entries. That is possible once the operator
     * has installed a disk copy of any replica of the same cluster, or of the metadata group.
     */
    boolean mayHaveForkedLog() {
        boolean isMetadataRewound = fleet != null && fleet.isRewound();
        return isMetadataRewound || seen.stream().anyMatch(ClusterFacts::isRewound);
    }

    /**
     * Records what the metadata replica has applied. A joining replica receives the log in one batch, and its disk shows
     * that this batch is committed only after a later entry, such as the host's enrolment.
     */
    void noteMetadata(long appliedIndex, boolean isLeader) {
        if (joinedIndex == 0) {
            joinedIndex = appliedIndex;
        }
        if (appliedIndex > joinedIndex || isLeader) {
            metadataIndex = Math.max(metadataIndex, appliedIndex);
        }
    }

    DirectoryFacts copy() {
        DirectoryFacts copy = new DirectoryFacts(hostId);
        copy.seen.addAll(seen);
        copy.stored.putAll(stored);
        copy.fleet = fleet;
        copy.metadataIndex = metadataIndex;
        copy.joinedIndex = joinedIndex;
        copy.original = original;
        copy.servedOn = servedOn;
        copy.servedBeforeOn = servedBeforeOn;
        copy.diskCopy = diskCopy;
        return copy;
    }
}
