package dev.pando.cli.groups;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.GroupListing.Replica;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.internal.Failures;
import dev.pando.internal.format.ListedState;
import dev.pando.internal.format.MemberState;
import dev.pando.internal.format.Roles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the groups in which a host would become the second voter that is missing if it stopped, or would take away what
 * may be the only right state. Stateless.
 */
final class StopBlockers {
    private static final Set<Trouble.Kind> ALARMS =
            Set.of(Trouble.Kind.RESULTS_DISPUTED, Trouble.Kind.REPLICA_OUTVOTED);

    private StopBlockers() {}

    /**
     * @param description such as {@code b:10240 (unreachable in orders and 3 more)}; empty if the host can stop
     * @param alarms the alarms of the groups in which the host has a replica
     */
    record Found(String description, boolean hasFullDisk, List<Trouble> alarms) {}

    /**
     * Returns what the host must wait for.
     *
     * @param earlier the previous listing. Under load a healthy follower is often a few entries behind, so it only needs
     *     what was committed then
     */
    static Found find(String host, GroupListing earlier, GroupListing now) {
        now.requireComplete();
        boolean hasFullDisk = false;
        Map<Optional<ClusterId>, Long> committed = new HashMap<>();
        earlier.groups().forEach(group -> committed.put(group.cluster(), group.commitIndex()));
        Map<String, Affected> byCause = new TreeMap<>();
        List<Group> groups = new ArrayList<>(now.groups());
        now.fleet().ifPresent(fleet -> groups.add(metadataGroup(fleet)));
        Map<Optional<ClusterId>, List<Trouble>> alarmsByCluster = now.troubles().stream()
                .filter(trouble -> ALARMS.contains(trouble.kind()))
                .collect(Collectors.groupingBy(Trouble::cluster));
        List<Trouble> alarms = new ArrayList<>();
        for (Group group : groups) {
            Replica own = group.replicas().stream()
                    .filter(replica -> replica.host().equals(host))
                    .findAny()
                    .orElse(null);
            if (group.isOrphan() || own == null) {
                continue;
            }
            List<Trouble> standing = alarmsByCluster.getOrDefault(group.cluster(), List.of());
            alarms.addAll(standing);
            if (mayHoldOnlyRightState(own, group, standing)) {
                byCause.merge("an operator (alarm", new Affected(group.name(), 0), Affected::andAnother);
            }
            if (!countsForQuorum(host, group)) {
                continue;
            }
            long required =
                    group.cluster().isEmpty() ? 0 : committed.getOrDefault(group.cluster(), group.commitIndex());
            // Unhealthy replicas do not wait for each other, for learners or for a replay, or no fix could be deployed.
            boolean isHealthy = own.problem().isEmpty();
            for (Replica replica : group.replicas()) {
                String fault =
                        replica.host().equals(host) && isRunning(replica) ? "" : fault(replica, required, isHealthy);
                if (!fault.isEmpty()) {
                    hasFullDisk |= isFull(replica);
                    byCause.merge(replica.host() + " (" + fault, new Affected(group.name(), 0), Affected::andAnother);
                }
            }
        }
        String description = byCause.entrySet().stream()
                .map(each -> each.getKey() + " in " + each.getValue().describe() + ")")
                .collect(Collectors.joining(", "));
        return new Found(description, hasFullDisk, alarms);
    }

    /**
     * In a dispute, any replica that is not halted may be the one that is right. An outvoted replica needs a healthy
     * voter to copy from, and {@link #fault} covers every voter but the only one.
     */
    private static boolean mayHoldOnlyRightState(Replica own, Group group, List<Trouble> alarms) {
        if (alarms.isEmpty()
                || ListedState.MISSING.matches(own.state())
                || MemberState.HALTED.matches(own.memberState())) {
            return false;
        }
        boolean isOnlyVoter = group.replicas().stream()
                .filter(replica -> Roles.isVoter(replica.role()))
                .toList()
                .equals(List.of(own));
        return alarms.stream().anyMatch(alarm -> alarm.kind() == Trouble.Kind.RESULTS_DISPUTED)
                || (isOnlyVoter && own.problem().isEmpty());
    }

    /** A host that is full still votes. An unhealthy one has a stalled disk. */
    private static Group metadataGroup(Fleet fleet) {
        List<Replica> voters = new ArrayList<>();
        for (Fleet.HostState host : fleet.hosts()) {
            if (host.isVoter()) {
                boolean isAbsent = Set.of(HostConditions.UNREACHABLE, HostConditions.ENROLLING)
                        .contains(host.condition());
                String problem = host.condition().equals(HostConditions.UNHEALTHY) ? host.condition() : "";
                voters.add(new Replica(
                        host.address(),
                        Optional.empty(),
                        "voter",
                        isAbsent ? host.condition() : ListedState.RUNNING.label(),
                        problem,
                        0,
                        /* memberState= */ ""));
            }
        }
        return new Group(
                "the metadata group", Optional.empty(), fleet.controller(), 0, 0, voters, "", /* isOrphan= */ false);
    }

    private record Affected(String firstGroup, int more) {
        Affected andAnother(Affected unused) {
            return new Affected(firstGroup, more + 1);
        }

        String describe() {
            return more == 0 ? firstGroup : firstGroup + " and " + more + " more";
        }
    }

    /** A group that has lost its quorum already has nothing to protect, and the restart may be what fixes it. */
    private static boolean countsForQuorum(String host, Group group) {
        return hasQuorum(group)
                && group.replicas().stream()
                        .anyMatch(replica ->
                                replica.host().equals(host) && Roles.isVoter(replica.role()) && isRunning(replica));
    }

    /** Returns whether a majority of the voters runs, so that the group has a leader or can elect one. */
    static boolean hasQuorum(Group group) {
        List<Replica> voters = group.replicas().stream()
                .filter(replica -> Roles.isVoter(replica.role()))
                .toList();
        return 2 * voters.stream().filter(StopBlockers::isRunning).count() > voters.size();
    }

    /** A learner counts as missing, because it may be replacing a voter that is already removed. */
    private static String fault(Replica replica, long requiredIndex, boolean mustBeHealthy) {
        boolean isLearner = replica.role().equals("learner");
        if (!Roles.isVoter(replica.role()) && !(isLearner && mustBeHealthy)) {
            return "";
        }
        if (!isRunning(replica)) {
            return replica.state();
        }
        if (mustBeHealthy && !replica.problem().isEmpty()) {
            return isFull(replica) ? "disk full" : "unhealthy";
        }
        if (mustBeHealthy && MemberState.REPLAYING.matches(replica.memberState())) {
            return "replaying";
        }
        return isLearner || replica.commitIndex() < requiredIndex ? "catching up" : "";
    }

    private static boolean isRunning(Replica replica) {
        return ListedState.RUNNING.matches(replica.state());
    }

    private static boolean isFull(Replica replica) {
        return replica.problem().equals(Failures.DISK_FULL);
    }
}
