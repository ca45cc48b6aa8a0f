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
import dev.pando.internal.format.ListedState;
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

/**
 * Plans one round of a rebalance or a drain, for the controller or for a client's dry run. Pure and deterministic.
 *
 * <p>This class decides from a survey which groups are healthy enough to change. {@link ReplicaPlanner} and
 * {@link LeaderPlanner} then choose the moves, and this class turns each move into a {@link Task}. It also plans to
 * remove the replicas that earlier attempts have left, and to replace the voters whose files are gone.
 */
public final class RebalancePlan {
    private static final int MAX_WARNINGS = 1_000;

    private final Survey survey;
    private final Goal goal;
    private final Map<String, Set<String>> failedHosts;
    private final Set<String> drained;

    /** Whether the goal only empties hosts. A rebalance also evens out the replicas and leaders of the other hosts. */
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
        List<Task> tasks = replicaTasks().stream().filter(isAllowed).toList();
        if (tasks.isEmpty() && !onlyDrains) {
            tasks = transfersAfter(List.of()).stream().filter(isAllowed).toList();
        }
        return new Plan(tasks, whyNotDrained(), warnings());
    }

    public RebalanceReport dryRun() {
        requireHosts();
        List<Task> tasks = replicaTasks();
        if (!onlyDrains) {
            tasks.addAll(transfersAfter(tasks));
        }
        return new RebalanceReport(
                tasks.stream().map(task -> Objects.requireNonNull(task.move())).toList(), warnings());
    }

    /** Returns an error if a host that the goal empties still has a replica; otherwise null. */
    private @Nullable RaftException whyNotDrained() {
        for (String host : goal.hosts()) {
            List<GroupView> left = survey.groups().stream()
                    .filter(group -> !survey.isLost(group))
                    .filter(group -> mayHaveMemberOn(host, group))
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

    /** Without a leader, the roster may be outdated, so a replica that it does not list may still be a member. */
    private static boolean mayHaveMemberOn(String host, GroupView group) {
        List<String> memberHosts = group.hosts(replica -> replica.role() != null || group.leader() == null);
        return memberHosts.contains(host);
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        Set<String> addresses = survey.addresses();
        for (String host : goal.hosts()) {
            if (!addresses.contains(host)) {
                warnings.add(unknownHostWarning(host));
            }
        }
        survey.groups().stream()
                .filter(this::isSkipped)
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

    private String unknownHostWarning(String host) {
        String warning = "Host " + host
                + " is not in the fleet, and no group has a replica there. Unless it was removed, check the address.";
        List<String> dead = deadHosts();
        if (dead.isEmpty()) {
            return warning;
        }
        return warning + " These hosts have replicas and do not respond: " + String.join(", ", dead) + ".";
    }

    private boolean isSkipped(GroupView group) {
        if (onlyDrains) {
            return mobility(group) == Mobility.FIXED && isOnDrainedHost(group);
        }
        return mobility(group) != Mobility.FREE;
    }

    private String describe(GroupView group) {
        String trouble =
                survey.isDisputed(group) ? "Its results are in dispute. Settle the alarm first." : group.trouble();
        return "group '" + group.name() + "'" + (trouble.isEmpty() ? "." : ": " + trouble);
    }

    /** Adds the hosts on which a step has failed to {@code barred}, provided that {@code needed} others remain. */
    static void barFailedHosts(Set<String> failed, Topology topology, int needed, Set<String> barred) {
        if (failed.isEmpty()) {
            return;
        }
        long alternatives = topology.freeSlots().entrySet().stream()
                .filter(slots -> slots.getValue() > 0)
                .map(Map.Entry::getKey)
                .filter(host -> !barred.contains(host) && !failed.contains(host))
                .count();
        if (alternatives >= needed) {
            barred.addAll(failed);
        }
    }

    /**
     * Returns the hosts to which no voter of a group may move. A host holds one replica of a name, so a non-voter that
     * stays is in the way, as is a replica of another cluster. The planner itself keeps track of the voters' hosts.
     */
    private List<String> barred(GroupView group) {
        Set<String> barred = new TreeSet<>(group.hosts(replica -> !isSurplus(group, replica)));
        List<String> hostsOfThisCluster = group.hosts(replica -> replica.report() != null);
        for (GroupView.Report report : survey.reports(group.name())) {
            if (!hostsOfThisCluster.contains(report.host())) {
                barred.add(report.host());
            }
        }
        int replicasToMove =
                group.hosts(replica -> drained.contains(replica.host())).size();
        barFailedHosts(failedHosts.getOrDefault(group.name(), Set.of()), topology, replicasToMove, barred);
        group.hosts(ReplicaState::isVoter).forEach(barred::remove);
        return List.copyOf(barred);
    }

    /** Returns the tasks that remove, replace and move replicas. */
    private List<Task> replicaTasks() {
        Map<String, List<Move>> moves = ReplicaPlanner.plan(placements(), topology, drained, onlyDrains).stream()
                .collect(Collectors.groupingBy(Move::group, TreeMap::new, Collectors.toList()));
        List<Task> tasks = new ArrayList<>();
        for (GroupView group : survey.groups()) {
            if (mobility(group) != Mobility.FIXED) {
                addTasks(group, moves.getOrDefault(group.name(), List.of()), tasks);
            }
        }
        return tasks;
    }

    /** Returns the leadership transfers that are needed once the earlier tasks have taken effect. */
    private List<Task> transfersAfter(List<Task> earlier) {
        Map<String, List<Step>> movesByGroup = earlier.stream()
                .map(task -> Objects.requireNonNull(task.move()))
                .filter(step -> step.action() == Action.MOVE)
                .collect(Collectors.groupingBy(Step::group));
        List<Placement> after = new ArrayList<>();
        for (Placement before : placements()) {
            after.add(afterMoves(before, movesByGroup.getOrDefault(before.group(), List.of())));
        }
        return LeaderPlanner.plan(after, targets).stream().map(this::transfer).toList();
    }

    /** Assumes that the leadership moves along with the leader's replica. */
    private static Placement afterMoves(Placement before, List<Step> moves) {
        Map<String, String> destinations = moves.stream().collect(Collectors.toMap(Step::from, Step::to));
        List<String> voters = before.voters().stream()
                .map(host -> destinations.getOrDefault(host, host))
                .toList();
        String leader = before.leader();
        if (leader != null) {
            leader = destinations.getOrDefault(leader, leader);
        }
        return new Placement(before.group(), voters, leader, List.of(), List.of(), before.mobility());
    }

    private Task transfer(Move move) {
        GroupView group = survey.named(move.group()).get(0);
        Task.Step lead = Task.Step.of(move.to(), Operation.LEAD, group, null);
        return Task.of(new Step(Action.TRANSFER, move.group(), move.from(), move.to()), List.of(lead));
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

    /** Returns how freely a group's voters may move. While one is in trouble, moving another could cost the quorum. */
    private Mobility mobility(GroupView group) {
        if (group.leader() == null || group.clusters() > 1) {
            return Mobility.FIXED;
        }
        if (survey.isDisputed(group)) {
            return Mobility.FIXED; // a move could discard the only right state
        }
        boolean isHealthy = group.replicas().stream()
                .allMatch(replica ->
                        replica.trouble().isEmpty() || drained.contains(replica.host()) || isSurplus(group, replica));
        return isHealthy ? Mobility.FREE : Mobility.DRAIN_ONLY;
    }

    /** Returns whether an interrupted move has left this read replica in a state in which it can still be promoted. */
    private boolean isPrepared(ReplicaState replica) {
        return replica.isUnfinishedMove()
                && replica.isRunning()
                && replica.problem().isEmpty()
                && targets.contains(replica.host());
    }

    /** Returns whether a replica is a leftover, or a non-voting member on a drained host. */
    private boolean isSurplus(GroupView group, ReplicaState replica) {
        return replica.isSurplusIn(group.cluster())
                || (replica.role() != null && !replica.isVoter() && drained.contains(replica.host()));
    }

    /** Adds one group's tasks: first the removals and replacements, which clear the way, and then the moves. */
    private void addTasks(GroupView group, List<Move> moves, List<Task> tasks) {
        List<String> destinations = moves.stream().map(Move::to).toList();
        List<String> sources = moves.stream().map(Move::from).toList();
        for (ReplicaState replica : group.replicas()) {
            boolean isDestination = destinations.contains(replica.host());
            // A drain repairs only the hosts that it touches, but tidies up all of a group that it moves.
            boolean isInScope = !onlyDrains || isDestination || drained.contains(replica.host());
            boolean mayRemove = isInScope || !moves.isEmpty();
            boolean isReusedByMove = isDestination && isPrepared(replica);
            if (mayRemove && isSurplus(group, replica) && !isReusedByMove) {
                tasks.add(removal(group, replica));
            } else if (isInScope && isLost(group, replica) && !sources.contains(replica.host())) {
                tasks.add(replacement(group, replica));
            }
        }
        moves.forEach(move -> tasks.add(move(group, move)));
    }

    /** Returns the task that replaces a lost voter by a new member on the same host. */
    private static Task replacement(GroupView group, ReplicaState lost) {
        Task.Step join = Task.Step.joining(lost.host(), Operation.JOIN, group, lost.member());
        return Task.of(new Step(Action.REPLACE, group.name(), lost.host(), lost.host()), List.of(join));
    }

    /** Whether a voter's host has lost it, and no successor is joining there. */
    private static boolean isLost(GroupView group, ReplicaState replica) {
        return replica.isVoter()
                && replica.state() == ListedState.MISSING
                && group.hosts(other -> other.host().equals(replica.host())).size() == 1;
    }

    /** Returns the task that removes a non-voter. Its files are deleted only after the removal is committed. */
    static Task removal(GroupView group, ReplicaState replica) {
        List<Task.Step> requests = new ArrayList<>();
        requests.add(Task.Step.of(group.leaderHost(), Operation.REMOVE_NON_VOTER, group, replica.member()));
        if (replica.isDown()) {
            requests.add(Task.Step.discarding(replica.host(), Objects.requireNonNull(replica.report())));
        }
        return Task.of(new Step(Action.REMOVE, group.name(), replica.host(), ""), requests);
    }

    /** Returns the task in which the target catches up as a read replica, and then takes over the source's vote. */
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
