package dev.pando.host.agent;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.storage.host.Standing;
import java.util.List;
import java.util.Optional;

/**
 * Finds <em>objections</em>: reasons in a fleet's metadata why a cluster must not serve under a group's name. An
 * objection is the {@link Standing} with which to fence the cluster's replica. The
 * {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>The metadata may be outdated, so a cluster that is merely missing from it gets no objection.
 *
 * <p>A <em>fenced</em> replica keeps its files, but does not run. An <em>owner</em> is a cluster that has the name, and
 * an <em>orphan</em> is a kept cluster that does not. A <em>predecessor</em> is a cluster that an owner has replaced. A
 * <em>tombstone</em> records a cluster's deletion.
 */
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
        if (recorded.isPresent()) {
            return recorded;
        }
        boolean isUnlisted =
                !cluster.equals(ClusterId.UNKNOWN) && state.find(name, cluster).isEmpty();
        if (!isUnlisted) {
            return Optional.empty();
        }
        if (state.hasTombstone(cluster)) {
            return Optional.of(standing(Standing.Kind.DELETED, state, name, cluster));
        }
        boolean isTaken =
                !state.lineage().id().equals(ownFleet) && !state.owners(name).isEmpty();
        return isTaken ? Optional.of(standing(Standing.Kind.CONFLICT, state, name, cluster)) : Optional.empty();
    }

    /** Returns a standing that cites the metadata as its evidence, and any other owner of the name as the rival. */
    static Standing standing(Standing.Kind kind, Metadata state, String name, ClusterId cluster) {
        ClusterId rival = state.owners(name).stream()
                .filter(owner -> !owner.equals(cluster))
                .findFirst()
                .orElse(ClusterId.UNKNOWN);
        return new Standing(kind, cluster, rival, state.lineage().id(), state.index());
    }

    /**
     * Returns whether a standing names a rival that the given metadata has never seen. That metadata may have gone back
     * in time, so it is no reason to lift the fence.
     */
    static boolean hasUnknownRival(Standing standing, Metadata state, String name) {
        return state.isUnknown(name, standing.rival())
                && !state.superseded(name).contains(standing.rival());
    }
}
