package dev.pando.client.groups;

import dev.pando.RebalanceReport.Action;
import dev.pando.RebalanceReport.Step;
import dev.pando.client.groups.Task.Request;
import dev.pando.fleet.placement.LeaderPlanner;
import dev.pando.fleet.placement.Move;
import dev.pando.fleet.placement.Placement;
import dev.pando.fleet.placement.Placement.Mobility;
import dev.pando.fleet.placement.ReplicaPlanner;
import dev.pando.fleet.placement.Topology;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Turns a survey into the steps of a rebalance or a drain, and each step into requests. Pure and deterministic. */
final class RebalancePlan {
    private final Survey survey;
    private final List<String> drained;
    private final boolean onlyDrains;
    private final List<String> targets;

    record PlannedStep(Step step, List<Request> requests) {}

    /** @param drained the hosts' names in the survey */
    RebalancePlan(Survey survey, List<String> drained, boolean onlyDrains) {
        this.survey = survey;
        this.drained = drained;
        this.onlyDrains = onlyDrains;
        this.targets = survey.targets().stream()
                .filter(host -> !drained.contains(host))
                .toList();
    }

    /** Returns the steps that remove, replace and move replicas. */
    List<PlannedStep> replicaSteps() {
        Map<String, List<Move>> moves =
                ReplicaPlanner.plan(placements(), topology(targets), drained, onlyDrains).stream()
                        .collect(Collectors.groupingBy(Move::group, TreeMap::new, Collectors.toList()));
        List<PlannedStep> steps = new ArrayList<>();
        for (GroupView group : survey.groups()) {
            if (mobility(group) != Mobility.FIXED) {
                addSteps(group, moves.getOrDefault(group.name(), List.of()), steps);
            }
        }
        return steps;
    }

    /** Returns the leadership transfers, supposing that these steps take effect first and take a leader along. */
    List<PlannedStep> transfersAfter(List<PlannedStep> earlier) {
        Map<List<String>, String> moved = earlier.stream()
                .map(PlannedStep::step)
                .filter(step -> step.action() == Action.MOVE)
                .collect(Collectors.toMap(step -> List.of(step.group(), step.from()), Step::to));
        List<Placement> after = new ArrayList<>();
        for (Placement before : placements()) {
            String leader = before.leader();
            after.add(new Placement(
                    before.group(),
                    before.voters().stream()
                            .map(host -> moved.getOrDefault(List.of(before.group(), host), host))
                            .toList(),
                    leader == null ? null : moved.getOrDefault(List.of(before.group(), leader), leader),
                    List.of(),
                    List.of(),
                    before.mobility()));
        }
        return LeaderPlanner.plan(after, targets).stream()
                .map(move -> new PlannedStep(
                        new Step(Action.TRANSFER, move.group(), move.from(), move.to()),
                        List.of(Request.of(
                                move.to(),
                                Operation.LEAD,
                                survey.named(move.group()).get(0),
                                null))))
                .toList();
    }

    /** Returns the groups that keep a replica on a drained host, because they cannot be changed. */
    List<GroupView> stuck() {
        return survey.groups().stream()
                .filter(group -> mobility(group) == Mobility.FIXED && isOnDrainedHost(group))
                .toList();
    }

    /** Returns the groups that a rebalance does not move, or that a drain cannot. */
    List<GroupView> troubled() {
        return onlyDrains
                ? stuck()
                : survey.groups().stream()
                        .filter(group -> mobility(group) != Mobility.FREE)
                        .toList();
    }

    boolean isOnDrainedHost(GroupView group) {
        return group.seats().stream().anyMatch(seat -> drained.contains(seat.host()));
    }

    List<Placement> placements() {
        return survey.groups().stream()
                .map(group -> new Placement(
                        group.name(),
                        group.hosts(Seat::isVoter),
                        group.leader(),
                        group.hosts(this::isPrepared),
                        group.hosts(seat -> !seat.isVoter() && !isSurplus(group, seat)),
                        mobility(group)))
                .toList();
    }

    /** Moving a healthy voter of a group that has another in trouble could cost the quorum. */
    private Mobility mobility(GroupView group) {
        if (group.leader() == null || group.clusters() > 1) {
            return Mobility.FIXED;
        }
        boolean isHealthy = group.seats().stream()
                .allMatch(seat -> seat.trouble().isEmpty() || drained.contains(seat.host()) || isSurplus(group, seat));
        return isHealthy ? Mobility.FREE : Mobility.DRAIN_ONLY;
    }

    private boolean isPrepared(Seat seat) {
        return seat.isUnfinishedMove() && seat.isRunning() && seat.problem().isEmpty() && targets.contains(seat.host());
    }

    /** Whether a replica has no vote and no purpose, unless a move puts it to use. */
    private boolean isSurplus(GroupView group, Seat seat) {
        HostPacket.Replica report = seat.report();
        if (seat.role() == null) {
            // Without the cluster id, this could be the only replica of another cluster of the same name.
            return seat.isDown()
                    && seat.member() != null
                    && report != null
                    && report.cluster().equals(group.cluster());
        }
        return !seat.isVoter()
                && (drained.contains(seat.host())
                        || seat.state() == Seat.State.MISSING
                        || seat.isAbandonedJoin()
                        || (seat.isUnfinishedMove() && !seat.isChanging()));
    }

    private void addSteps(GroupView group, List<Move> moves, List<PlannedStep> steps) {
        List<String> destinations = moves.stream().map(Move::to).toList();
        List<String> sources = moves.stream().map(Move::from).toList();
        for (Seat seat : group.seats()) {
            boolean isDestination = destinations.contains(seat.host());
            boolean isInScope = !onlyDrains || isDestination || drained.contains(seat.host());
            if (isInScope && isSurplus(group, seat) && !(isDestination && isPrepared(seat))) {
                steps.add(removal(group, seat));
            } else if (isInScope && isLost(group, seat) && !sources.contains(seat.host())) {
                steps.add(new PlannedStep(
                        new Step(Action.REPLACE, group.name(), seat.host(), seat.host()),
                        List.of(Request.joining(seat.host(), Operation.JOIN, group, seat.member()))));
            }
        }
        moves.forEach(move -> steps.add(move(group, move)));
    }

    /** Whether a voter's host has lost it, and no successor is joining there. */
    private static boolean isLost(GroupView group, Seat seat) {
        return seat.isVoter()
                && seat.state() == Seat.State.MISSING
                && group.hosts(other -> other.host().equals(seat.host())).size() == 1;
    }

    /** The files are deleted only after the leader has confirmed that the removal is committed. */
    private static PlannedStep removal(GroupView group, Seat seat) {
        List<Request> requests = new ArrayList<>();
        requests.add(Request.of(group.leaderHost(), Operation.REMOVE_NON_VOTER, group, seat.member()));
        if (seat.isDown()) {
            requests.add(Request.discarding(seat, group));
        }
        return new PlannedStep(new Step(Action.REMOVE, group.name(), seat.host(), ""), requests);
    }

    private PlannedStep move(GroupView group, Move move) {
        Seat source = group.seats().stream()
                .filter(seat -> seat.isVoter() && seat.host().equals(move.from()))
                .findFirst()
                .orElseThrow();
        List<Request> requests = new ArrayList<>();
        if (!group.hosts(this::isPrepared).contains(move.to())) {
            requests.add(Request.joining(move.to(), Operation.JOIN_AS_READ_REPLICA, group, null));
        }
        requests.add(Request.of(move.to(), Operation.TAKE_OVER, group, source.member()));
        if (source.isDown()) {
            requests.add(Request.discarding(source, group));
        }
        return new PlannedStep(new Step(Action.MOVE, group.name(), move.from(), move.to()), requests);
    }

    static Topology topology(List<String> hosts) {
        return new Topology(
                Map.of(), hosts.stream().collect(Collectors.toMap(host -> host, host -> Integer.MAX_VALUE)));
    }
}
