package dev.pando.host.agent;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.storage.host.Standing;
import java.util.List;
import java.util.Optional;

/** Finds what a fleet's metadata holds against a cluster. Each objection rests on a record, never on its absence. */
final class Objections {
    private Objections() {}

    /** Returns the standing of a cluster that is an orphan, a predecessor, or one of several owners. */
    static Optional<Standing> recorded(Metadata state, String name, ClusterId cluster) {
        List<ClusterId> owners = state.owners(name);
        if (owners.size() > 1 && owners.contains(cluster)) {
            return Optional.of(standing(Standing.Kind.CONFLICT, state, name, cluster));
        }
        if (state.superseded(name).contains(cluster)) {
            return Optional.of(standing(Standing.Kind.ORPHAN, state, name, cluster));
        }
        return Optional.empty();
    }

    /**
     * Like {@link #recorded}, for the metadata of another host. A fleet other than this host's may have given the name
     * away without ever knowing the cluster.
     */
    static Optional<Standing> ofOtherHost(Metadata state, ClusterId ownFleet, String name, ClusterId cluster) {
        Optional<Standing> recorded = recorded(state, name, cluster);
        if (recorded.isPresent()
                || cluster.equals(ClusterId.UNKNOWN)
                || state.find(name, cluster).isPresent()) {
            return recorded;
        }
        if (state.hasTombstone(cluster)) {
            return Optional.of(standing(Standing.Kind.DELETED, state, name, cluster));
        }
        boolean isTaken =
                !state.lineage().id().equals(ownFleet) && !state.owners(name).isEmpty();
        return isTaken ? Optional.of(standing(Standing.Kind.CONFLICT, state, name, cluster)) : Optional.empty();
    }

    static Standing standing(Standing.Kind kind, Metadata state, String name, ClusterId cluster) {
        ClusterId rival = state.owners(name).stream()
                .filter(owner -> !owner.equals(cluster))
                .findFirst()
                .orElse(ClusterId.UNKNOWN);
        return new Standing(kind, cluster, rival, state.lineage().id(), state.index());
    }

    /** Returns whether a standing names a rival that some metadata has never seen, so that it cannot overrule it. */
    static boolean hasUnknownRival(Standing standing, Metadata state, String name) {
        return state.isUnknown(name, standing.rival())
                && !state.superseded(name).contains(standing.rival());
    }
}
