package dev.pando.host.fleet.survey;

import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Kind;
import dev.pando.Trouble.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the troubles of the one cluster that owns a name, and of its replicas. Pure. */
record ClusterTroubles(Survey survey, Diagnosis diagnosis, GroupView group) {
    /** Hosts do not report their last entries, so this order only estimates which log is the most complete. */
    private static final Comparator<ReplicaState> FRESHNESS = Comparator.comparing(ReplicaState::isRunning)
            .thenComparing(ReplicaState::isVoter)
            .thenComparingLong(ReplicaState::commitIndex)
            .thenComparingLong(ReplicaState::term);

    /**
     * @param adoptions the remedies that give the name to another copy
     * @param redundant the name's orphans that can be deleted without loss
     */
    List<Trouble> find(List<Remedy> adoptions, List<GroupView> redundant) {
        List<Trouble> troubles = new ArrayList<>();
        if (!group.listed().canServe()) {
            troubles.add(down(adoptions));
        }
        for (ReplicaState replica : group.replicas()) {
            if (!replica.trouble().isEmpty() && !diagnosis.awaitsDecision(replica.host())) {
                ofReplica(replica, redundant).ifPresent(troubles::add);
            }
        }
        return troubles;
    }

    private Trouble down(List<Remedy> adoptions) {
        List<Remedy> remedies = new ArrayList<>(diagnosis.starting(group.unreachableHosts()));
        group.hosts(replica -> replica.isDown() && !replica.isFenced()).forEach(host -> remedies.add(resuming(host)));
        if (mayNeedRecovery()) {
            remedies.addAll(recoveries());
            remedies.addAll(adoptions);
        }
        String impaired = group.replicas().stream()
                .filter(replica -> !replica.isRunning())
                .map(replica -> replica.host() + " (" + replica.state().label() + ")")
                .collect(Collectors.joining(", "));
        String cause = group.hasQuorum()
                ? "The group has no healthy leader, or no healthy majority."
                : "The group has no quorum.";
        String description = impaired.isEmpty() ? cause : cause + " Not running: " + impaired + ".";
        return group.troubled(Kind.GROUP_DOWN, "", description, remedies);
    }

    /** A majority of the voters is not enough if a replica was lost during a change of the members. */
    private boolean mayNeedRecovery() {
        List<ReplicaState> replicas = group.replicas();
        if (replicas.stream().anyMatch(replica -> replica.isFenced() || diagnosis.awaitsDecision(replica.host()))) {
            return false;
        }
        boolean isOnlyStopped = replicas.stream()
                .allMatch(replica -> replica.isRunning() || replica.state() == ReplicaState.State.STOPPED);
        boolean hasUnhealthy = replicas.stream()
                .anyMatch(replica -> replica.isRunning() && !replica.problem().isEmpty());
        return !isOnlyStopped && !(group.hasQuorum() && hasUnhealthy);
    }

    /** Without a survivor, removing the hosts makes the group a lost one, which can be restored. */
    private List<Remedy> recoveries() {
        List<String> lost = group.unreachableHosts();
        List<ReplicaState> survivors = group.replicas().stream()
                .filter(replica -> replica.report() != null)
                .sorted(FRESHNESS.reversed())
                .toList();
        if (survivors.isEmpty()) {
            return lost.stream()
                    .filter(host -> !survey.isGivenUp(host))
                    .map(Remedies::removing)
                    .toList();
        }
        List<String> remainingVoters = group.hosts(replica -> replica.isVoter() && !lost.contains(replica.host()));
        String best = survivors.get(0).host();
        if (group.voters() > 1 && !lost.isEmpty() && remainingVoters.equals(List.of(best))) {
            return List.of(Remedies.givingUp(lost, Action.RECOVER_HOST, best));
        }
        String condition = "if the group stays down because replicas are permanently lost"
                + (survivors.size() > 1 ? ", and this survivor has the highest last term and index" : "");
        return survivors.stream()
                .map(each ->
                        new Remedy(Action.RECOVER_GROUP, condition, group.name(), group.id(), each.host(), lost, ""))
                .toList();
    }

    private Optional<Trouble> ofReplica(ReplicaState replica, List<GroupView> redundant) {
        if (group.leader() != null && replica.isSurplusIn(group.cluster())) {
            return surplus(replica);
        }
        String host = replica.host();
        return switch (replica.state()) {
            case STOPPED -> trouble(Kind.REPLICA_STOPPED, replica, restarting(host));
            case FAILED -> trouble(Kind.REPLICA_FAILED, replica, restarting(host));
            case MISSING ->
                group.leader() == null
                        ? Optional.empty()
                        : trouble(Kind.REPLICA_MISSING, replica, rebuilding(host, redundant));
            case RUNNING ->
                replica.problem().isEmpty()
                        ? Optional.empty()
                        : trouble(Kind.REPLICA_UNHEALTHY, replica, healing(host));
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

    private List<Remedy> restarting(String host) {
        return group.leader() == null
                ? List.of(resuming(host))
                : List.of(
                        resuming(host),
                        Remedies.onReplica(Action.REPLACE, "if its data is unusable", group.name(), host));
    }

    private Remedy resuming(String host) {
        return Remedies.onReplica(Action.RESUME, "", group.name(), host);
    }

    private List<Remedy> healing(String host) {
        boolean isFull = survey.hostAt(host)
                .filter(info -> info.condition().equals("full"))
                .isPresent();
        return List.of(Remedies.onHost(isFull ? Action.FREE_SPACE : Action.RESTART_HOST, "", host));
    }

    /** A host has one replica of each name, so an orphan there is in the way. */
    private List<Remedy> rebuilding(String host, List<GroupView> redundant) {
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
        return Optional.of(group.troubled(kind, replica.host(), description, remedies));
    }
}
