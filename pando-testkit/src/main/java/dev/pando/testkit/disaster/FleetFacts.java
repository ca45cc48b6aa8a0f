package dev.pando.testkit.disaster;

import dev.pando.core.membership.ClusterId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the oracle knows about one metadata group. */
final class FleetFacts {
    final ClusterId id;

    /** The fleet that this one was rebuilt from. */
    @Nullable FleetFacts predecessor;

    /** The host on whose copy this fleet was rebuilt, if any. */
    @Nullable OperatedHost original;

    /** When that host was last in contact with a quorum of the predecessor, after the rebuild; or 0. */
    long originalWorkedNanos;

    /** The highest index that a replica of the metadata group has applied. */
    long index;

    /** The decisions up to this index are safe. The operator has started a copy of a voter that lacks the later ones. */
    long safeIndex = Long.MAX_VALUE;

    private final Map<String, Grant> grants = new LinkedHashMap<>();

    /** @param index the metadata has the decision from this index at the latest */
    record Grant(ClusterFacts owner, long index, long nanos) {}

    FleetFacts(ClusterId id) {
        this.id = id;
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

    FleetFacts root() {
        return predecessor == null ? this : predecessor.root();
    }

    @Override
    public String toString() {
        return "fleet " + id;
    }
}
