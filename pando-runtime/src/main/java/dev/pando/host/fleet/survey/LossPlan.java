package dev.pando.host.fleet.survey;

import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.GroupListing.HostLoad;
import dev.pando.GroupListing.Replica;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.format.ListedState;
import dev.pando.internal.format.Roles;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts what a destructive command would do to a fleet's groups, so that an operator can see that before confirming
 * it. Each factory method covers one command, and works from a listing taken just before. Pure.
 *
 * <p>An <em>orphan</em> is a cluster that has lost its group name and is stopped, so only its own deletion affects it.
 *
 * @param hosts the hosts that the command declares lost
 * @param groups the clusters that the command affects, in the listing's order
 */
public record LossPlan(List<String> hosts, List<Loss> groups) {
    /** What happens to a cluster. */
    public enum Effect {
        /** The cluster's data is deleted permanently. */
        DELETED,
        /** No replica remains. */
        LOST,
        /** The remaining voters are no majority. */
        NO_MAJORITY,
        /** The remaining voters are a majority, but too few of them run. */
        DOWN,
        /** The cluster cannot serve, and a recovered replica waits to take its name. */
        RECOVERY_PENDING,
        /** The cluster loses a replica, and keeps its majority. */
        DEGRADED,
        /** The cluster loses its name, and keeps its data. */
        ORPHANED,
        /** The cluster stops, because another one has the same name. */
        CONFLICT
    }

    /** One affected cluster. */
    public record Loss(Group group, Effect effect) {}

    /** A rebuild gives up every host that does not respond. */
    public static LossPlan ofRebuild(GroupListing listing) {
        List<String> unreachable = listing.hosts().stream()
                .filter(host -> !host.isReachable())
                .map(HostLoad::address)
                .toList();
        return givingUp(listing, unreachable);
    }

    /** Predicts the removal of a host. The plan is empty unless the listing has exactly this address. */
    public static LossPlan ofHostRemoval(GroupListing listing, String host) {
        boolean isListed = listing.hosts().stream().map(HostLoad::address).anyMatch(host::equals);
        return givingUp(listing, isListed ? List.of(host) : List.of());
    }

    public static LossPlan ofDeletion(GroupListing listing, Set<String> names) {
        return of(
                listing.groups().stream().filter(group -> !group.isOrphan() && names.contains(group.name())),
                Effect.DELETED);
    }

    public static LossPlan ofDeletion(GroupListing listing, String name, ClusterId cluster) {
        return of(named(listing, name).filter(group -> hasId(group, cluster)), Effect.DELETED);
    }

    /** An adoption gives a name to one cluster, so the name's other owners become orphans. */
    public static LossPlan ofAdoption(GroupListing listing, String name, ClusterId cluster) {
        return of(named(listing, name).filter(group -> !group.isOrphan() && !hasId(group, cluster)), Effect.ORPHANED);
    }

    /** A merge stops both clusters of each name that the two fleets give to different ones. */
    public static LossPlan ofMerge(GroupListing own, GroupListing other) {
        own.requireComplete();
        other.requireComplete();
        Map<String, Map<Optional<ClusterId>, Group>> byName = new LinkedHashMap<>();
        List<Group> owners = Stream.concat(own.groups().stream(), other.groups().stream())
                .filter(group -> !group.isOrphan())
                .toList();
        for (Group owner : owners) {
            Map<Optional<ClusterId>, Group> clusters =
                    byName.computeIfAbsent(owner.name(), unused -> new LinkedHashMap<>());
            clusters.putIfAbsent(owner.cluster(), owner);
        }
        Stream<Group> conflicting = byName.values().stream()
                .filter(clusters -> clusters.size() > 1)
                .flatMap(clusters -> clusters.values().stream());
        return of(conflicting, Effect.CONFLICT);
    }

    /** Returns whether clients can use one of the affected clusters now. */
    public boolean affectsServingGroup() {
        return groups.stream().map(Loss::group).anyMatch(Group::canServe);
    }

    /** Predicts the loss of these hosts, in addition to the hosts that were given up earlier. */
    private static LossPlan givingUp(GroupListing listing, List<String> hosts) {
        listing.requireComplete();
        Set<String> lostHosts = new HashSet<>(hosts);
        listing.troubles().stream()
                .filter(trouble -> trouble.kind() == Trouble.Kind.HOST_LOST)
                .forEach(trouble -> lostHosts.add(trouble.host()));
        Set<String> namesInRecovery = listing.troubles().stream()
                .filter(trouble -> trouble.kind() == Trouble.Kind.RECOVERY_PENDING)
                .map(Trouble::group)
                .collect(Collectors.toSet());
        List<Loss> losses = listing.groups().stream()
                .filter(group -> !group.isOrphan())
                .filter(group -> group.replicas().stream().anyMatch(replica -> hosts.contains(replica.host())))
                .map(group -> new Loss(group, effectWithout(lostHosts, namesInRecovery, group)))
                .toList();
        return new LossPlan(hosts, losses);
    }

    private static Effect effectWithout(Set<String> lostHosts, Set<String> namesInRecovery, Group group) {
        if (!group.canServe() && namesInRecovery.contains(group.name())) {
            return Effect.RECOVERY_PENDING;
        }
        List<Replica> left = group.replicas().stream()
                .filter(replica ->
                        !lostHosts.contains(replica.host()) && !replica.state().equals(ListedState.MISSING.label()))
                .toList();
        if (left.isEmpty()) {
            return Effect.LOST;
        }
        long majority = voters(group.replicas()) / 2 + 1;
        if (voters(left) < majority) {
            return Effect.NO_MAJORITY;
        }
        List<Replica> running = left.stream()
                .filter(replica -> replica.state().equals(ListedState.RUNNING.label()))
                .toList();
        return voters(running) < majority ? Effect.DOWN : Effect.DEGRADED;
    }

    private static long voters(List<Replica> replicas) {
        return replicas.stream()
                .filter(replica -> Roles.isVoter(replica.role()))
                .count();
    }

    private static Stream<Group> named(GroupListing listing, String name) {
        return listing.groups().stream().filter(group -> group.name().equals(name));
    }

    private static boolean hasId(Group group, ClusterId cluster) {
        return group.cluster().equals(Optional.of(cluster));
    }

    private static LossPlan of(Stream<Group> groups, Effect effect) {
        return new LossPlan(
                List.of(), groups.map(group -> new Loss(group, effect)).toList());
    }
}
