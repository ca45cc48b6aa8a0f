package dev.pando.host.fleet.survey;

import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Kind;
import dev.pando.Trouble.Remedy;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.internal.format.ListedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The part of a {@link Diagnosis} that examines one Raft cluster: whether it can serve, and what is wrong with each
 * replica. Each finding is a {@link Trouble}, with the commands that may resolve it, its <em>remedies</em>.
 *
 * <p>{@link NameTroubles} calls this class for a cluster that is the only owner of its group name. Pure. The
 * {@linkplain dev.pando.host.fleet.survey package comment} defines the terms.
 *
 * <p>An <em>orphan</em> is a stopped cluster that does not own the name. A <em>fenced</em> replica is kept from
 * running, because it may not be entitled to serve. A <em>surplus</em> replica has no vote and no purpose.
 *
 * @param diagnosis the facts about the whole fleet, such as which hosts can be drained
 * @param group the cluster to examine
 */
record ClusterTroubles(Survey survey, Diagnosis diagnosis, GroupView group) {
    /** Hosts do not report their last entries, so this order only estimates which log is the most complete. */
    private static final Comparator<ReplicaState> FRESHNESS = Comparator.comparing(ReplicaState::isRunning)
            .thenComparing(ReplicaState::isVoter)
            .thenComparingLong(ReplicaState::commitIndex)
            .thenComparingLong(ReplicaState::term);

    /**
     * Returns the troubles of the cluster and of its replicas.
     *
     * @param replacements the remedies that replace the cluster by another copy or a backup, in case it is down
     * @param redundant the name's orphans that can be deleted without loss
     */
    List<Trouble> find(List<Remedy> replacements, List<GroupView> redundant) {
        List<Trouble> troubles = new ArrayList<>(survey.notices.troubles(group));
        if (!group.listed().canServe()) {
            troubles.add(groupDown(replacements));
        }
        for (ReplicaState replica : group.replicas()) {
            if (!replica.trouble().isEmpty() && !diagnosis.awaitsDecision(replica.host())) {
                ofReplica(replica, redundant).ifPresent(troubles::add);
            }
        }
        return troubles;
    }

    private Trouble groupDown(List<Remedy> replacements) {
        List<Remedy> remedies = new ArrayList<>(diagnosis.startRemedies(group.unreachableHosts()));
        group.hosts(replica -> replica.isDown() && !replica.isFenced())
                .forEach(host -> remedies.add(resumeRemedy(host)));
        if (mayNeedRecovery()) {
            remedies.addAll(recoveryRemedies());
            remedies.addAll(removalsBeforeRestore());
            remedies.addAll(replacements);
        }
        String impaired = group.replicas().stream()
                .filter(replica -> !replica.isRunning())
                .map(replica -> replica.host() + " (" + replica.state().label() + ")")
                .collect(Collectors.joining(", "));
        String cause = group.hasQuorum()
                ? "The group has no healthy leader, or no healthy majority."
                : "The group has no quorum.";
        String description = impaired.isEmpty() ? cause : cause + " Not running: " + impaired + ".";
        return group.newTrouble(Kind.GROUP_DOWN, "", description, remedies);
    }

    /**
     * Returns whether to offer a recovery, which may lose writes, for a group that is down. It is not offered while a
     * gentler remedy may suffice: lifting a fence, resuming stopped replicas, or repairing unhealthy ones. A running
     * majority does not rule it out, because a group in a joint configuration needs two majorities.
     */
    private boolean mayNeedRecovery() {
        List<ReplicaState> replicas = group.replicas();
        if (replicas.stream().anyMatch(replica -> replica.isFenced() || diagnosis.awaitsDecision(replica.host()))) {
            return false;
        }
        boolean isOnlyStopped =
                replicas.stream().allMatch(replica -> replica.isRunning() || replica.state() == ListedState.STOPPED);
        boolean hasUnhealthy = replicas.stream()
                .anyMatch(replica -> replica.isRunning() && !replica.problem().isEmpty());
        return !isOnlyStopped && !(group.hasQuorum() && hasUnhealthy);
    }

    /** Returns the remedies that recover the group from a surviving replica, the most promising survivor first. */
    private List<Remedy> recoveryRemedies() {
        List<String> lost = group.unreachableHosts();
        List<ReplicaState> survivors = group.replicas().stream()
                .filter(replica -> replica.report() != null)
                .sorted(FRESHNESS.reversed())
                .toList();
        if (survivors.isEmpty()) {
            return List.of();
        }
        List<String> remainingVoters = group.hosts(replica -> replica.isVoter() && !lost.contains(replica.host()));
        String best = survivors.get(0).host();
        boolean isLastVoter = group.voters() > 1 && remainingVoters.equals(List.of(best));
        if (isLastVoter && !lost.isEmpty()) {
            return List.of(Remedies.givingUp(lost, Action.RECOVER_HOST, best));
        }
        String condition = "if the group stays down because replicas are permanently lost"
                + (survivors.size() > 1 ? ", and this survivor has the highest last term and index" : "");
        return survivors.stream()
                .map(survivor -> new Remedy(
                        Action.RECOVER_GROUP, condition, group.name(), group.id(), survivor.host(), lost, ""))
                .toList();
    }

    /** If no replica has survived, or only failed ones, a backup can be restored once the lost hosts are removed. */
    private List<Remedy> removalsBeforeRestore() {
        boolean hasUsableSurvivor = group.replicas().stream()
                .anyMatch(replica -> replica.report() != null && replica.state() != ListedState.FAILED);
        if (hasUsableSurvivor) {
            return List.of();
        }
        return group.unreachableHosts().stream()
                .filter(host -> !survey.isGivenUp(host))
                .map(Remedies::removing)
                .toList();
    }

    private Optional<Trouble> ofReplica(ReplicaState replica, List<GroupView> redundant) {
        if (group.leader() != null && replica.isSurplusIn(group.cluster())) {
            return surplus(replica);
        }
        String host = replica.host();
        return switch (replica.state()) {
            case STOPPED -> trouble(Kind.REPLICA_STOPPED, replica, restartRemedies(replica));
            case FAILED -> trouble(Kind.REPLICA_FAILED, replica, restartRemedies(replica));
            case MISSING ->
                group.leader() == null
                        ? Optional.empty()
                        : trouble(Kind.REPLICA_MISSING, replica, missingRemedies(host, redundant));
            case RUNNING ->
                replica.problem().isEmpty()
                        ? Optional.empty()
                        : trouble(Kind.REPLICA_UNHEALTHY, replica, unhealthyRemedies(host));
            case STARTING, UNREACHABLE -> Optional.empty(); // an unreachable host has one trouble for all its replicas
        };
    }

    private Optional<Trouble> surplus(ReplicaState replica) {
        if (diagnosis.hasRunningOperation()) {
            return Optional.empty(); // the replica is probably the target of a move
        }
        List<Remedy> remedies = new ArrayList<>();
        if (diagnosis.canRebalance()) {
            remedies.add(Remedies.of(Action.REBALANCE, ""));
        }
        if (diagnosis.hasStuckDrain()) {
            remedies.add(Remedies.of(Action.ADD_HOST, "if too few hosts remain for a rebalance"));
        }
        return trouble(Kind.REPLICA_SURPLUS, replica, remedies);
    }

    /** A fenced replica cannot be resumed. Its host lifts the fence once it is enrolled and has a quorum. */
    private List<Remedy> restartRemedies(ReplicaState replica) {
        List<Remedy> remedies = new ArrayList<>();
        if (!replica.isFenced()) {
            remedies.add(resumeRemedy(replica.host()));
        }
        if (group.leader() != null) {
            remedies.add(Remedies.onReplica(Action.REPLACE, "if its data is unusable", group.name(), replica.host()));
        }
        return remedies;
    }

    private Remedy resumeRemedy(String host) {
        return Remedies.onReplica(Action.RESUME, "", group.name(), host);
    }

    private List<Remedy> unhealthyRemedies(String host) {
        boolean isFull = survey.hostAt(host)
                .filter(info -> info.condition().equals(HostConditions.FULL))
                .isPresent();
        return List.of(Remedies.onHost(isFull ? Action.FREE_SPACE : Action.RESTART_HOST, "", host));
    }

    /** Returns the remedies for a missing replica. A host has one replica of a name, so an orphan may be in the way. */
    private List<Remedy> missingRemedies(String host, List<GroupView> redundant) {
        for (GroupView orphan : redundant) {
            if (orphan.holders().contains(host)) {
                String condition = "to clear the rejected recovery that is in its place";
                return List.of(Remedies.onCluster(Action.DELETE, condition, group.name(), orphan.cluster()));
            }
        }
        boolean isOccupied = !group.holders().contains(host)
                && survey.reports(group.name()).stream()
                        .anyMatch(report -> report.host().equals(host));
        if (isOccupied) {
            String condition = "to keep the orphan that is in its place";
            return List.of(
                    diagnosis.canDrain(host)
                            ? Remedies.onHost(Action.DRAIN, condition, host)
                            : Remedies.of(Action.ADD_HOST, condition));
        }
        Remedy replacement = Remedies.onReplica(Action.REPLACE, "", group.name(), host);
        return diagnosis.canRebalance()
                ? List.of(replacement, Remedies.of(Action.REBALANCE, "to replace all missing replicas"))
                : List.of(replacement);
    }

    private Optional<Trouble> trouble(Kind kind, ReplicaState replica, List<Remedy> remedies) {
        String description = replica.trouble() + diagnosis.describeOccupied(group.name(), replica.host()::equals);
        return Optional.of(group.newTrouble(kind, replica.host(), description, remedies));
    }
}
