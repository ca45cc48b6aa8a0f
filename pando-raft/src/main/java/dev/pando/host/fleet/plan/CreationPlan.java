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
import java.util.stream.Stream;

/** Plans the tasks that create or restore groups, or add voters to them. */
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
        this.placement = new NewReplicas(
                Stream.concat(
                                state.allGroups().map(group -> placed(group.name(), group.hosts(), group.leader())),
                                inFlight.stream()
                                        .filter(Task::creates)
                                        .map(task -> placed(
                                                task.group(),
                                                task.steps().stream()
                                                        .map(Task.Step::host)
                                                        .toList(),
                                                task.steps().get(0).host())))
                        .toList(),
                topology);
    }

    private static Placement placed(String name, List<String> hosts, String leader) {
        return Placement.fixed(name, hosts, hosts.contains(leader) ? leader : null);
    }

    /** Returns whether a group needs nothing more for a goal. A new group is recorded only once it has all its members. */
    public static boolean isComplete(Goal goal, Survey survey, String name) {
        List<GroupView> clusters = survey.named(name);
        return clusters.size() == 1
                && !clusters.get(0).cluster().equals(ClusterId.UNKNOWN)
                && (goal.kind() != Goal.Kind.ENSURE
                        || (clusters.get(0).voters() >= goal.replicas() && !survey.isLost(clusters.get(0))));
    }

    /** @param names the incomplete groups */
    public Plan plan(List<String> names) {
        List<Task> tasks = new ArrayList<>();
        RaftException obstacle = null;
        for (String name : names) {
            List<GroupView> existing = survey.named(name);
            try {
                tasks.add(existing.isEmpty() ? create(name) : extend(existing.get(0)));
            } catch (RaftException e) {
                obstacle = Objects.requireNonNullElse(obstacle, e);
            }
        }
        return new Plan(tasks, obstacle, List.of());
    }

    private Task create(String name) {
        if (!state.whyIncomplete().isEmpty()) {
            throw new NoLeaderException(state.whyIncomplete());
        }
        for (GroupView.Report report : survey.reports(name)) {
            if (state.isUnknown(name, report.replica().cluster())) {
                throw new NoLeaderException("Host " + report.host() + " has a replica of group '" + name
                        + "' that the fleet has not imported yet." + " Retry shortly, or list the groups to see why.");
            }
        }
        Goal.Upload backup = goal.backups().get(name);
        List<String> hosts = new ArrayList<>();
        if (backup != null) {
            List<String> others = topology.freeSlots().keySet().stream()
                    .filter(host -> !backup.hosts().contains(host))
                    .toList();
            hosts.addAll(choose(name, List.of(), others, 1));
        }
        hosts.addAll(choose(name, List.copyOf(hosts), List.of(), goal.replicas() - hosts.size()));
        List<Task.Step> steps = new ArrayList<>();
        steps.add(new Task.Step(
                hosts.get(0),
                backup == null
                        ? new Operate(0, Operation.START, name, ClusterId.UNKNOWN, null, hosts.subList(1, hosts.size()))
                        : new Operate(
                                backup.id(),
                                Operation.RESTORE,
                                name,
                                ClusterId.UNKNOWN,
                                null,
                                List.of(),
                                backup.advanceIndexBy())));
        hosts.stream()
                .skip(1)
                .forEach(host -> steps.add(new Task.Step(
                        host, new Operate(0, Operation.JOIN, name, ClusterId.UNKNOWN, null, hosts.subList(0, 1)))));
        return new Task(name, (backup == null ? "create" : "restore") + " group '" + name + "'", steps, null);
    }

    /** Adds one voter, or removes what an earlier attempt has left. The host promotes it only if no other came first. */
    private Task extend(GroupView group) {
        if (group.clusters() > 1 || group.leader() == null || group.isChanging()) {
            String message = "Group '" + group.name() + "' exists, but cannot be completed now. " + group.trouble()
                    + (survey.isLost(group)
                            ? " All its replicas are lost. Restore it from a backup, or delete it."
                            : "");
            throw goal.kind() == Goal.Kind.ENSURE ? new NotDoneException(message) : new GroupExistsException(message);
        }
        List<Task.Step> steps = group.replicas().stream()
                .filter(replica -> replica.isSurplusIn(group.cluster()))
                .findFirst()
                .map(replica -> RebalancePlan.removal(group, replica).steps())
                .orElseGet(() -> {
                    String host = choose(
                                    group.name(),
                                    group.hosts(ReplicaState::isVoter),
                                    group.hosts(replica -> true),
                                    goal.replicas() - group.voters())
                            .get(0);
                    return List.of(
                            Task.Step.joining(host, Operation.JOIN_AS_READ_REPLICA, group, null),
                            Task.Step.of(host, Operation.TAKE_OVER, group, null));
                });
        return new Task(group.name(), "add a voter to group '" + group.name() + "'", steps, null);
    }

    private List<String> choose(String name, List<String> voters, List<String> excluded, int count) {
        Set<String> barred = new TreeSet<>(excluded);
        barred.addAll(voters);
        survey.reports(name).forEach(report -> barred.add(report.host()));
        RebalancePlan.avoid(failedHosts.getOrDefault(name, Set.of()), topology, count, barred);
        List<String> chosen = placement.choose(name, voters, barred, count);
        if (chosen.size() < count) {
            throw tooFewHosts(
                    name,
                    count,
                    chosen.size(),
                    survey.describeUnavailable()
                            + (state.named(name).stream()
                                            .anyMatch(group -> group.isOrphan()
                                                    && survey.reports(name).stream()
                                                            .anyMatch(report -> report.replica()
                                                                    .cluster()
                                                                    .equals(group.cluster())))
                                    ? " An orphan of that name occupies a host until it is deleted by its cluster id."
                                    : ""));
        }
        return chosen;
    }

    public static NotDoneException tooFewHosts(String name, int needed, int available, String reasons) {
        return new NotDoneException(
                "Group '" + name + "' needs " + needed + " host(s) for its new replicas, but only " + available
                        + " can take one." + reasons + " Add a host (pando host --join), or ask for fewer replicas.");
    }
}
