package dev.pando.host.fleet.plan;

import dev.pando.GroupExistsException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.placement.NewReplicas;
import dev.pando.host.fleet.placement.Placement;
import dev.pando.host.fleet.placement.Topology;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans one round of an operation that creates, restores or ensures groups. A missing group gets a task that starts its
 * first replica and joins the others. A group with too few voters gets a task that adds one voter.
 *
 * <p>The controller makes an instance for each round. {@link NewReplicas} chooses the hosts. The
 * {@linkplain dev.pando.host.fleet.plan package comment} defines the terms.
 */
public final class CreationPlan {
    private final Goal goal;
    private final Survey survey;
    private final Metadata state;
    private final Map<String, Set<String>> failedHosts;
    private final Topology topology;
    private final NewReplicas placement;

    /**
     * @param inFlight the tasks of other operations, which count towards their hosts' loads
     * @param failedHosts by group, the hosts on which a step has failed
     */
    public CreationPlan(
            Goal goal, Survey survey, Metadata state, Collection<Task> inFlight, Map<String, Set<String>> failedHosts) {
        this.goal = goal;
        this.survey = survey;
        this.state = state;
        this.failedHosts = failedHosts;
        this.topology = survey.topology(List.of());
        this.placement = new NewReplicas(existingPlacements(state, inFlight), topology);
    }

    /** Returns where the recorded groups are, and where other operations are creating groups. */
    private static List<Placement> existingPlacements(Metadata state, Collection<Task> inFlight) {
        List<Placement> placements = new ArrayList<>();
        state.allGroups().forEach(group -> placements.add(placed(group.name(), group.hosts(), group.leader())));
        for (Task task : inFlight) {
            if (task.creates()) {
                List<String> hosts = task.steps().stream().map(Task.Step::host).toList();
                placements.add(placed(task.group(), hosts, /* leader= */ hosts.get(0)));
            }
        }
        return placements;
    }

    private static Placement placed(String name, List<String> hosts, String leader) {
        return Placement.fixed(name, hosts, hosts.contains(leader) ? leader : null);
    }

    /** Returns whether a group needs nothing more for a goal. */
    public static boolean isComplete(Goal goal, Survey survey, String name) {
        List<GroupView> clusters = survey.named(name);
        if (clusters.size() != 1) {
            return false;
        }
        GroupView group = clusters.get(0);
        if (group.cluster().equals(ClusterId.UNKNOWN)) {
            return false;
        }
        if (goal.kind() == Goal.Kind.ENSURE) {
            return group.voters() >= goal.replicas() && !survey.isLost(group);
        }
        return true; // the fleet records a new group only once it has all its members
    }

    /** Plans a task for each of these incomplete groups. The first group that cannot be planned gives the obstacle. */
    public Plan plan(List<String> names) {
        List<Task> tasks = new ArrayList<>();
        RaftException obstacle = null;
        for (String name : names) {
            List<GroupView> existing = survey.named(name);
            try {
                if (existing.isEmpty()) {
                    tasks.add(create(name));
                } else {
                    tasks.add(extend(existing.get(0)));
                }
            } catch (RaftException e) {
                obstacle = Objects.requireNonNullElse(obstacle, e);
            }
        }
        return new Plan(tasks, obstacle, List.of());
    }

    /** Throws if a group of this name may exist although the fleet has no record of it. */
    private void requireNameFree(String name) {
        if (!state.whyIncomplete().isEmpty()) {
            throw new NoLeaderException(state.whyIncomplete());
        }
        for (GroupView.Report report : survey.reports(name)) {
            if (state.isUnknown(name, report.replica().cluster())) {
                throw new NoLeaderException("Host " + report.host() + " has a replica of group '" + name
                        + "' that the fleet has not imported yet." + " Retry shortly, or list the groups to see why.");
            }
        }
    }

    private Task create(String name) {
        requireNameFree(name);
        Goal.Upload backup = goal.backups().get(name);
        if (backup != null) {
            return restore(name, backup);
        }
        List<String> hosts = chooseHosts(name, List.of(), List.of(), goal.replicas());
        List<String> joiners = hosts.subList(1, hosts.size());
        Operate start = new Operate(Task.NO_REQUEST_ID, Operation.START, name, ClusterId.UNKNOWN, null, joiners);
        return Task.withoutMove(name, "create group '" + name + "'", startAndJoin(hosts.get(0), start, joiners));
    }

    /** The first replica must be on a host to which the backup was uploaded. */
    private Task restore(String name, Goal.Upload backup) {
        List<String> withoutBackup = topology.freeSlots().keySet().stream()
                .filter(host -> !backup.hosts().contains(host))
                .toList();
        String firstHost = chooseHosts(name, List.of(), withoutBackup, 1).get(0);
        List<String> joiners = chooseHosts(name, List.of(firstHost), List.of(), goal.replicas() - 1);
        Operate start = new Operate(
                backup.id(), Operation.RESTORE, name, ClusterId.UNKNOWN, null, List.of(), backup.advanceIndexBy());
        return Task.withoutMove(name, "restore group '" + name + "'", startAndJoin(firstHost, start, joiners));
    }

    /** Returns the steps of a new cluster. The controller fills in the cluster id when it runs them. */
    private static List<Task.Step> startAndJoin(String firstHost, Operate start, List<String> joiners) {
        Operate join = new Operate(
                Task.NO_REQUEST_ID, Operation.JOIN, start.group(), ClusterId.UNKNOWN, null, List.of(firstHost));
        List<Task.Step> steps = new ArrayList<>();
        steps.add(new Task.Step(firstHost, start));
        joiners.forEach(host -> steps.add(new Task.Step(host, join)));
        return steps;
    }

    /** Adds one voter to a group. If an earlier attempt has left a useless replica, this round only removes that. */
    private Task extend(GroupView group) {
        requireStable(group);
        String purpose = "add a voter to group '" + group.name() + "'";
        for (ReplicaState replica : group.replicas()) {
            if (replica.isSurplusIn(group.cluster())) {
                Task removal = RebalancePlan.removal(group, replica);
                return Task.withoutMove(group.name(), purpose, removal.steps());
            }
        }
        // Choosing hosts for all missing voters shows at once if there are too few hosts.
        int missing = goal.replicas() - group.voters();
        List<String> hosts =
                chooseHosts(group.name(), group.hosts(ReplicaState::isVoter), group.hosts(replica -> true), missing);
        Task.Step join = Task.Step.joining(hosts.get(0), Operation.JOIN_AS_READ_REPLICA, group, null);
        Task.Step promote = Task.Step.of(hosts.get(0), Operation.TAKE_OVER, group, null);
        return Task.withoutMove(group.name(), purpose, List.of(join, promote));
    }

    private void requireStable(GroupView group) {
        if (group.clusters() > 1 || group.leader() == null || group.isChanging()) {
            String message = "Group '" + group.name() + "' exists, but cannot be completed now. " + group.trouble();
            if (survey.isLost(group)) {
                message += " All its replicas are lost. Restore it from a backup, or delete it.";
            }
            throw goal.kind() == Goal.Kind.ENSURE ? new NotDoneException(message) : new GroupExistsException(message);
        }
    }

    /** Chooses the hosts of {@code count} further voters, or throws. A host can hold only one replica of a name. */
    private List<String> chooseHosts(String name, List<String> voters, List<String> excluded, int count) {
        Set<String> barred = new TreeSet<>(excluded);
        barred.addAll(voters);
        survey.reports(name).forEach(report -> barred.add(report.host()));
        RebalancePlan.barFailedHosts(failedHosts.getOrDefault(name, Set.of()), topology, count, barred);
        List<String> chosen = placement.choose(name, voters, barred, count);
        if (chosen.size() < count) {
            String reasons = survey.describeUnavailable();
            if (hasOrphanOnAHost(name)) {
                reasons += " An orphan of that name occupies a host until it is deleted by its cluster id.";
            }
            throw tooFewHosts(name, count, chosen.size(), reasons);
        }
        return chosen;
    }

    /** An orphan is a stopped cluster that does not own its name. Its replicas still occupy their hosts. */
    private boolean hasOrphanOnAHost(String name) {
        List<ClusterId> reported = survey.reports(name).stream()
                .map(report -> report.replica().cluster())
                .toList();
        return state.named(name).stream().anyMatch(group -> group.isOrphan() && reported.contains(group.cluster()));
    }

    public static NotDoneException tooFewHosts(String name, int needed, int available, String reasons) {
        return new NotDoneException(
                "Group '" + name + "' needs " + needed + " host(s) for its new replicas, but only " + available
                        + " can take one." + reasons + " Add a host (pando host --join), or ask for fewer replicas.");
    }
}
