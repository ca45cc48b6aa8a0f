package dev.pando.campaigns.disaster;

import dev.pando.core.membership.ClusterId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Oracle} knows about one fleet: a set of hosts that share a metadata group. The metadata group decides
 * which Raft cluster owns each group name, and such a decision is called a <i>grant</i> here.
 *
 * <p>If the metadata group loses its quorum, the operator <i>rebuilds</i> the fleet from a survivor. The result is a
 * new fleet with facts of its own.
 */
final class FleetFacts {
    private static final long ALL_SAFE = Long.MAX_VALUE;

    final ClusterId id;

    /** The fleet that this one was rebuilt from; null if no rebuild created this one. */
    @Nullable FleetFacts predecessor;

    /** If the rebuild ran on a copy of a host's disk, the host that was copied; otherwise null. */
    @Nullable OperatedHost original;

    /** When that host was last in contact with a quorum of the predecessor, after the rebuild; or 0. */
    long originalWorkedNanos;

    /** The highest index that a replica of the metadata group has applied. Even inherited grants need one entry. */
    long index = 1;

    /**
     * The metadata index up to which grants cannot be lost. It falls when the operator installs a disk copy that lacks
     * later entries.
     */
    long safeIndex = ALL_SAFE;

    /** The latest grant of each group name. */
    private final Map<String, Grant> grants = new LinkedHashMap<>();

    /**
     * A decision that a cluster owns its group's name.
     *
     * @param index a metadata index at or after the decision
     * @param nanos when the oracle noticed the decision
     */
    record Grant(ClusterFacts owner, long index, long nanos) {}

    FleetFacts(ClusterId id) {
        this.id = id;
    }

    /** Returns whether the operator has installed a disk copy of one of the fleet's hosts. */
    boolean isRewound() {
        return safeIndex != ALL_SAFE;
    }

    void grant(ClusterFacts cluster, long nanos) {
        grants.put(cluster.group, new Grant(cluster, index, nanos));
    }

    /** Returns the latest decision about a name, unless the metadata may have lost it. */
    Optional<Grant> grantOf(String group) {
        return Optional.ofNullable(grants.get(group)).filter(grant -> grant.index() <= safeIndex);
    }

    /** Expects this fleet to know what another one had decided up to an index. */
    void inherit(FleetFacts other, long upToIndex, long nanos) {
        other.grants.values().stream()
                .filter(grant -> grant.index() <= Math.min(upToIndex, other.safeIndex))
                .forEach(grant -> grant(grant.owner(), nanos));
    }

    boolean isOrSucceeds(FleetFacts other) {
        return this == other || (predecessor != null && predecessor.isOrSucceeds(other));
    }

    /** Returns the first fleet in the chain of rebuilds that has led to this one. */
    FleetFacts root() {
        return predecessor == null ? this : predecessor.root();
    }

    @Override
    public String toString() {
        return "fleet " + id;
    }
}
