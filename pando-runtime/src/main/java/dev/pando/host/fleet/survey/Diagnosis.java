package dev.pando.host.fleet.survey;

import dev.pando.Fleet;
import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Remedy;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.argument.GroupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Works out what an operator should do about a fleet. A listing of the groups shows each problem as a {@link Trouble},
 * with <em>remedies</em>: the commands that may resolve it. {@link HostTroubles}, {@link NameTroubles} and
 * {@link ClusterTroubles} find the troubles in a {@link Survey}. This class runs them, and holds the facts that they
 * share. Pure. The {@linkplain dev.pando.host.fleet.survey package comment} defines the terms.
 *
 * <p>A remedy is offered only if it can succeed once the troubles listed before it are resolved. No remedy deletes a
 * replica that may hold the newest data.
 */
final class Diagnosis {
    private final Survey survey;

    /** The hosts that responded and have entered the listed fleet. */
    private final List<HostInfo> members;

    /** The hosts that can take a replica. */
    private final List<String> targets;

    /**
     * Whether a host that has replicas did not respond. A rebalance does not start then, unless that host is drained.
     */
    private final boolean hasDeadHosts;

    /** The hosts with a voter that has no other host to move to. */
    private final Set<String> undrainable = new HashSet<>();

    private Diagnosis(Survey survey) {
        this.survey = survey;
        Optional<ClusterId> id = survey.fleet().flatMap(Fleet::id);
        this.members = survey.census().found().stream()
                .filter(host -> id.equals(Optional.of(host.fleet())))
                .toList();
        this.targets = survey.topology(List.of()).freeSlots().entrySet().stream()
                .filter(slots -> slots.getValue() > 0)
                .map(Map.Entry::getKey)
                .toList();
        this.hasDeadHosts = !survey.deadHosts().isEmpty();
        for (GroupView group : survey.groups()) {
            List<String> voters = group.hosts(ReplicaState::isVoter);
            if (spareHosts(group.name(), voters) == 0) {
                undrainable.addAll(voters);
            }
        }
    }

    /**
     * Returns all troubles, sorted by kind and then by group.
     *
     * @param named further hosts to report if they did not respond
     */
    static List<Trouble> of(Survey survey, Collection<String> named) {
        Diagnosis diagnosis = new Diagnosis(survey);
        List<Trouble> troubles = new ArrayList<>(new HostTroubles(survey, diagnosis).find(named));
        survey.clustersByName().forEach((name, clusters) -> {
            NameTroubles ofName = new NameTroubles(survey, diagnosis, name, clusters);
            troubles.addAll(ofName.find());
        });
        troubles.sort(Comparator.comparing(Trouble::kind).thenComparing(Trouble::group, GroupNames.ORDER));
        return troubles;
    }

    List<HostInfo> members() {
        return members;
    }

    /** Returns whether a host's fleet and the listed fleet are separate rebuilds of the same lost fleet. */
    boolean isSibling(HostInfo host) {
        return !isRelated(host)
                && members.stream().anyMatch(member -> member.lineage().isSiblingOf(host.lineage()));
    }

    /** Returns whether a host is in the listed fleet, or in one that it replaces or is replaced by. */
    boolean isRelated(HostInfo host) {
        return members.stream().anyMatch(member -> member.sharesFleetWith(host));
    }

    /**
     * Returns whether a host's replicas may be intact, but are out of use until an operator decides about the host.
     *
     * <p>That holds for a host in another rebuild of the fleet, and for a <em>fenced</em> one, which keeps its groups
     * stopped because a data directory may have been copied.
     */
    boolean awaitsDecision(String address) {
        return survey.isFenced(address)
                || survey.hostAt(address).filter(this::isSibling).isPresent();
    }

    /** Returns the address to which a host has moved, once the fleet has no host at the former one. */
    Optional<String> newAddressOf(String formerAddress) {
        if (survey.hosts().stream().anyMatch(host -> host.address().equals(formerAddress))) {
            return Optional.empty();
        }
        return members.stream()
                .filter(host ->
                        host.isEnrolled() && host.provenance().movedFrom().equals(formerAddress))
                .map(HostInfo::address)
                .findFirst();
    }

    /** Counts the hosts that can take a replica of a name. Any replica of that name occupies its host. */
    long spareHosts(String name, List<String> excluded) {
        Set<String> occupied = new HashSet<>(excluded);
        survey.reports(name).forEach(report -> occupied.add(report.host()));
        return targets.stream().filter(host -> !occupied.contains(host)).count();
    }

    /** Returns text to append to a description, naming the hosts that hold orphans of a name; empty if none does. */
    String describeOccupied(String name, Predicate<String> isRelevant) {
        List<String> hosts = survey.clustersByName().getOrDefault(name, List.of()).stream()
                .filter(GroupView::isOrphan)
                .flatMap(orphan -> orphan.holders().stream())
                .filter(isRelevant)
                .sorted()
                .toList();
        if (hosts.isEmpty()) {
            return "";
        }
        return " An orphan of this name occupies " + String.join(", ", hosts)
                + ". See \"Orphans\" in docs/operations/fleet-recovery.md.";
    }

    boolean canDrain(String host) {
        return !undrainable.contains(host);
    }

    boolean canRebalance() {
        return !hasDeadHosts;
    }

    /** Returns whether a drained host has a voter that cannot move, which fails every rebalance. */
    boolean hasStuckDrain() {
        return survey.hosts().stream().anyMatch(host -> host.isDrained() && !canDrain(host.address()));
    }

    boolean hasRunningOperation() {
        return survey.fleet().stream()
                .flatMap(fleet -> fleet.operations().stream())
                .anyMatch(operation -> operation.state() == Fleet.Operation.State.RUNNING);
    }

    /** Returns a remedy that starts the host, for each of these addresses at which a host is missing. */
    List<Remedy> startRemedies(List<String> hosts) {
        return hosts.stream()
                .filter(host -> !UnknownAddress.is(host) && survey.hostAt(host).isEmpty())
                .distinct()
                .filter(host -> newAddressOf(host).isEmpty())
                .map(host -> Remedies.onHost(Action.START_HOST, "", host))
                .toList();
    }
}
