package dev.pando.host.fleet.plan;

import dev.pando.Fleet;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.RebalanceReport;
import dev.pando.RebalanceReport.Action;
import dev.pando.RebalanceReport.Step;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.placement.LeaderPlanner;
import dev.pando.host.fleet.placement.Move;
import dev.pando.host.fleet.placement.Placement;
import dev.pando.host.fleet.placement.Placement.Mobility;
import dev.pando.host.fleet.placement.ReplicaPlanner;
import dev.pando.host.fleet.placement.Topology;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.transport.HostPacket.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns a survey into the steps of a rebalance or a drain, and each step into requests. Pure and deterministic. */
public final class RebalancePlan {
    private static final int MAX_WARNINGS = 1_000;

    private final Survey survey;
    private final Goal goal;
    private final Map<String, Set<String>> failedHosts;
    private final Set<String> drained;
    private final boolean onlyDrains;
    private final Topology topology;

    /** The hosts that may receive replicas and leaders. */
    private final List<String> targets;

    /** @param failedHosts by group, the hosts on which a step has failed */
    public RebalancePlan(Goal goal, Survey survey, Map<String, Set<String>> failedHosts) {
        this.survey = survey;
        this.goal = goal;
        this.failedHosts = failedHosts;
        this.onlyDrains = goal.kind() != Goal.Kind.REBALANCE;
        this.drained = new TreeSet<>(goal.hosts());
        if (!onlyDrains) {
            survey.hosts().stream().filter(Fleet.HostState::isDrained).forEach(host -> drained.add(host.address()));
        }
        this.topology = survey.topology(drained);
        this.targets = List.copyOf(topology.freeSlots().keySet());
    }

    /** @throws NoLeaderException if this is a rebalance, and a host that is to keep its replicas is down */
    public void requireHosts() {
        List<String> dead = deadHosts();
        if (!onlyDrains && !dead.isEmpty()) {
            throw new NoLeaderException("Host " + String.join(", ", dead)
                    + " did not respond. Start it, or drain it if it is permanently lost.");
        }
    }

    private List<String> deadHosts() {
        return survey.deadHosts().stream()
                .filter(host -> !drained.contains(host))
                .toList();
    }

    /**
     * Returns the moves or, once there are none, the leadership transfers.
     *
     * @param isAllowed selects the tasks that may be run
     * @throws NotDoneException if too few hosts would remain
     */
    public Plan next(Predicate<Task> isAllowed) {
        List<Task> moves = replicaSteps().stream().filter(isAllowed).toList();
        return new Plan(
                moves.isEmpty() && !onlyDrains
                        ? transfersAfter(moves).stream().filter(isAllowed).toList()
                        : moves,
                whyNotDrained(),
                warnings());
    }

    public RebalanceReport dryRun() {
        requireHosts();
        List<Task> tasks = replicaSteps();
        if (!onlyDrains) {
            tasks.addAll(transfersAfter(tasks));
        }
        return new RebalanceReport(
                tasks.stream().map(task -> Objects.requireNonNull(task.move())).toList(), warnings());
    }

    /** A leader's roster rules out any other replica. */
    private @Nullable RaftException whyNotDrained() {
        for (String host : goal.hosts()) {
            List<GroupView> left = survey.groups().stream()
                    .filter(group -> !survey.isLost(group))
                    .filter(group -> group.hosts(replica -> replica.role() != null || group.leader() == null)
                            .contains(host))
                    .toList();
            if (!left.isEmpty()) {
                return new NotDoneException(
                        "Host " + host + " still has a replica of " + left.size() + " group(s), such as "
                                + describe(left.get(0))
                                + " If a group has permanently lost its majority, recover it (pando recover)"
                                + " or delete it. Then drain the host again.");
            }
        }
        return null;
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        List<String> dead = deadHosts();
        Set<String> known = survey.addresses();
        goal.hosts().stream()
                .filter(host -> !known.contains(host))
                .forEach(host -> warnings.add("Host " + host
                        + " is not in the fleet, and no group has a replica there. Unless it was removed,"
                        + " check the address."
                        + (dead.isEmpty()
                                ? ""
                                : " These hosts have replicas and do not respond: " + String.join(", ", dead) + ".")));
        survey.groups().stream()
                .filter(group -> onlyDrains
                        ? mobility(group) == Mobility.FIXED && isOnDrainedHost(group)
                        : mobility(group) != Mobility.FREE)
                .limit(MAX_WARNINGS)
                .forEach(group -> warnings.add("Skipped " + describe(group)));
        if (!onlyDrains) {
            survey.impaired().stream()
                    .filter(host -> !drained.contains(host.address()))
                    .forEach(host -> warnings.add(
                            "Host " + host.address() + " was passed over, because it is " + host.condition() + "."));
        }
        return warnings;
    }

    private static String describe(GroupView group) {
        String trouble = group.trouble();
        return "group '" + group.name() + "'" + (trouble.isEmpty() ? "." : ": " + trouble);
    }

    /** Bars the hosts on which a step has failed, if enough others remain. */
    static void avoid(Set<String> failed, Topology topology, int needed, Set<String> barred) {
        if (!failed.isEmpty()
                && topology.freeSlots().entrySet().stream()
                                .filter(host -> host.getValue() > 0
                                        && !barred.contains(host.getKey())
                                        && !failed.contains(host.getKey()))
                                .count()
                        >= needed) {
            barred.addAll(failed);
        }
    }

    /** Returns the hosts that have another replica of the name, which the plan does not remove. */
    private List<String> barred(GroupView group) {
        Set<String> barred = new TreeSet<>(group.hosts(replica -> !isSurplus(group, replica)));
        List<String> own = group.hosts(replica -> replica.report() != null);
        survey.reports(group.name()).stream()
                .map(GroupView.Report::host)
                .filter(host -> !own.contains(host))
                .forEach(barred::add);
        avoid(
                failedHosts.getOrDefault(group.name(), Set.of()),
                topology,
                group.hosts(replica -> drained.contains(replica.host())).size(),
                barred);
        group.hosts(ReplicaState::isVoter).forEach(barred::remove);
        return List.copyOf(barred);
    }

    /** Returns the steps that remove, replace and move replicas. */
    private List<Task> replicaSteps() {
        Map<String, List<Move>> moves = ReplicaPlanner.plan(placements(), topology, drained, onlyDrains).stream()
                .collect(Collectors.groupingBy(Move::group, TreeMap::new, Collectors.toList()));
        List<Task> steps = new ArrayList<>();
        for (GroupView group : survey.groups()) {
            if (mobility(group) != Mobility.FIXED) {
                addSteps(group, moves.getOrDefault(group.name(), List.of()), steps);
            }
        }
        return steps;
    }

    /** Returns the leadership transfers, supposing that these steps take effect first and take a leader along. */
    private List<Task> transfersAfter(List<Task> earlier) {
        Map<List<String>, String> moved = earlier.stream()
                .map(task -> Objects.requireNonNull(task.move()))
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
                .map(move -> Task.of(
                        new Step(Action.TRANSFER, move.group(), move.from(), move.to()),
                        List.of(Task.Step.of(
                                move.to(),
                                Operation.LEAD,
                                survey.named(move.group()).get(0),
                                null))))
                .toList();
    }

    private boolean isOnDrainedHost(GroupView group) {
        return group.replicas().stream().anyMatch(replica -> drained.contains(replica.host()));
    }

    private List<Placement> placements() {
        return survey.groups().stream()
                .map(group -> new Placement(
                        group.name(),
                        group.hosts(ReplicaState::isVoter),
                        group.leader(),
                        group.hosts(this::isPrepared),
                        barred(group),
                        mobility(group)))
                .toList();
    }

    /** Moving a healthy voter of a group that has another in trouble could cost the quorum. */
    private Mobility mobility(GroupView group) {
        if (group.leader() == null || group.clusters() > 1) {
            return Mobility.FIXED;
        }
        boolean isHealthy = group.replicas().stream()
                .allMatch(replica ->
                        replica.trouble().isEmpty() || drained.contains(replica.host()) || isSurplus(group, replica));
        return isHealthy ? Mobility.FREE : Mobility.DRAIN_ONLY;
    }

    private boolean isPrepared(ReplicaState replica) {
        return replica.isUnfinishedMove()
                && replica.isRunning()
                && replica.problem().isEmpty()
                && targets.contains(replica.host());
    }

    private boolean isSurplus(GroupView group, ReplicaState replica) {
        return replica.isSurplusIn(group.cluster())
                || (replica.role() != null && !replica.isVoter() && drained.contains(replica.host()));
    }

    private void addSteps(GroupView group, List<Move> moves, List<Task> steps) {
        List<String> destinations = moves.stream().map(Move::to).toList();
        List<String> sources = moves.stream().map(Move::from).toList();
        for (ReplicaState replica : group.replicas()) {
            boolean isDestination = destinations.contains(replica.host());
            boolean isInScope = !onlyDrains || isDestination || drained.contains(replica.host());
            if ((isInScope || !moves.isEmpty())
                    && isSurplus(group, replica)
                    && !(isDestination && isPrepared(replica))) {
                steps.add(removal(group, replica));
            } else if (isInScope && isLost(group, replica) && !sources.contains(replica.host())) {
                steps.add(Task.of(
                        new Step(Action.REPLACE, group.name(), replica.host(), replica.host()),
                        List.of(Task.Step.joining(replica.host(), Operation.JOIN, group, replica.member()))));
            }
        }
        moves.forEach(move -> steps.add(move(group, move)));
    }

    /** Whether a voter's host has lost it, and no successor is joining there. */
    private static boolean isLost(GroupView group, ReplicaState replica) {
        return replica.isVoter()
                && replica.state() == ReplicaState.State.MISSING
                && group.hosts(other -> other.host().equals(replica.host())).size() == 1;
    }

    /** The files are deleted only after the leader has confirmed that the removal is committed. */
    static Task removal(GroupView group, ReplicaState replica) {
        List<Task.Step> requests = new ArrayList<>();
        requests.add(Task.Step.of(group.leaderHost(), Operation.REMOVE_NON_VOTER, group, replica.member()));
        if (replica.isDown()) {
            requests.add(Task.Step.discarding(replica.host(), Objects.requireNonNull(replica.report())));
        }
        return Task.of(new Step(Action.REMOVE, group.name(), replica.host(), ""), requests);
    }

    private Task move(GroupView group, Move move) {
        ReplicaState source = group.replicas().stream()
                .filter(replica -> replica.isVoter() && replica.host().equals(move.from()))
                .findFirst()
                .orElseThrow();
        List<Task.Step> requests = new ArrayList<>();
        if (!group.hosts(this::isPrepared).contains(move.to())) {
            requests.add(Task.Step.joining(move.to(), Operation.JOIN_AS_READ_REPLICA, group, null));
        }
        requests.add(Task.Step.of(move.to(), Operation.TAKE_OVER, group, source.member()));
        if (source.isDown()) {
            requests.add(Task.Step.discarding(source.host(), Objects.requireNonNull(source.report())));
        }
        return Task.of(new Step(Action.MOVE, group.name(), move.from(), move.to()), requests);
    }
}
