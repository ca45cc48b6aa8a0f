package dev.pando.cli.groups;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.GroupListing.Replica;
import dev.pando.cli.output.Roles;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.internal.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the groups in which a host would become the second voter that is missing, if it stopped. Stateless. */
final class StopBlockers {
    private StopBlockers() {}

    /** @param description such as {@code b:10240 (unreachable in orders and 3 more)}; empty if the host can stop */
    record Found(String description, boolean hasFullDisk) {}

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
        for (Group group : groups) {
            if (group.isOrphan() || !countsForQuorum(host, group)) {
                continue;
            }
            long required =
                    group.cluster().isEmpty() ? 0 : committed.getOrDefault(group.cluster(), group.commitIndex());
            // Unhealthy replicas do not wait for each other or for learners, or no fix could be deployed.
            boolean isHealthy = group.replicas().stream()
                    .noneMatch(replica ->
                            replica.host().equals(host) && !replica.problem().isEmpty());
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
        return new Found(description, hasFullDisk);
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
                        isAbsent ? host.condition() : "running",
                        problem,
                        0));
            }
        }
        return new Group("the metadata group", Optional.empty(), fleet.controller(), 0, 0, voters, "");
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
        return isLearner || replica.commitIndex() < requiredIndex ? "catching up" : "";
    }

    private static boolean isRunning(Replica replica) {
        return replica.state().equals("running");
    }

    private static boolean isFull(Replica replica) {
        return replica.problem().equals(Failures.DISK_FULL);
    }
}
