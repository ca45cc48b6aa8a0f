package dev.pando.client.groups;

import dev.pando.GroupExistsException;
import dev.pando.NotDoneException;
import dev.pando.client.groups.Task.Request;
import dev.pando.core.membership.ClusterId;
import dev.pando.fleet.placement.NewReplicas;
import dev.pando.transport.HostPacket.Operation;
import dev.pando.transport.HostPacket.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Plans the requests that create groups, or that complete them. Pure and deterministic. */
final class Creation {
    static final String HOW_TO_COMPLETE = "To complete an unfinished creation, call ensure().";

    static final String HOW_TO_COMPLETE_RESTORE =
            "To complete an unfinished restore, restore the missing groups and call ensure().";

    private final Survey survey;
    private final int replicas;
    private final NewReplicas placement;

    Creation(Survey survey, int replicas) {
        this.survey = survey;
        this.replicas = replicas;
        this.placement = new NewReplicas(
                new RebalancePlan(survey, List.of(), false).placements(), RebalancePlan.topology(survey.targets()));
    }

    /** @throws GroupExistsException if any host has a replica of one of the groups */
    void requireAbsent(List<String> names, String advice) {
        List<String> existing =
                names.stream().filter(name -> !survey.named(name).isEmpty()).toList();
        if (!existing.isEmpty()) {
            GroupView first = survey.named(existing.get(0)).get(0);
            throw new GroupExistsException("Group '" + first.name() + "' already exists on "
                    + String.join(", ", first.hosts(seat -> true))
                    + (existing.size() > 1 ? ", and " + (existing.size() - 1) + " more of the groups exist" : "")
                    + ". Nothing has changed. " + advice);
        }
    }

    /** Returns a task for each group that is absent or has too few voters. */
    List<Task> tasks(List<String> names) {
        List<Task> tasks = new ArrayList<>();
        for (String name : names) {
            List<GroupView> existing = survey.named(name);
            List<Request> requests = existing.isEmpty() ? start(name, Creation::starting) : extend(existing.get(0));
            if (!requests.isEmpty()) {
                tasks.add(new Task(name, "create group '" + name + "'", requests));
            }
        }
        return tasks;
    }

    /** Returns the task that creates an absent group from a backup. */
    Task restore(String name, Path backup, long advanceIndexBy) {
        return new Task(
                name,
                "restore group '" + name + "'",
                start(name, host -> Request.restoring(host, backup, advanceIndexBy)));
    }

    private static Request starting(String host) {
        return new Request(host, Operation.START, ClusterId.UNKNOWN, null, List.of());
    }

    /** @param firstReplica returns the request that creates the group on a host */
    private List<Request> start(String name, Function<String, Request> firstReplica) {
        List<String> chosen = placement.choose("", List.of(), List.of(), replicas);
        requireHosts(name, chosen.size(), replicas, "");
        List<String> first = chosen.subList(0, 1);
        return chosen.stream()
                .map(host -> first.contains(host)
                        ? firstReplica.apply(host)
                        : new Request(host, Operation.JOIN, ClusterId.UNKNOWN, null, first))
                .toList();
    }

    private List<Request> extend(GroupView group) {
        int missing = replicas
                - group.hosts(seat -> seat.isVoter() || seat.role() == Role.LEARNER)
                        .size();
        if (missing <= 0 && group.clusters() == 1) {
            return List.of();
        }
        if (group.clusters() > 1 || group.leader() == null || group.isChanging()) {
            throw new NotDoneException("Group '" + group.name() + "' exists, but cannot be completed now. "
                    + group.trouble() + " Nothing has changed. Retry, or repair or delete the group.");
        }
        List<String> chosen = placement.choose("", List.of(), group.hosts(seat -> true), missing);
        requireHosts(group.name(), chosen.size(), missing, group.trouble());
        return chosen.stream()
                .map(host -> Request.joining(host, Operation.JOIN, group, null))
                .toList();
    }

    private void requireHosts(String name, int available, int needed, String trouble) {
        if (available < needed) {
            throw new NotDoneException("Group '" + name + "' needs " + needed + " host(s) for its new replicas, but"
                    + " there are only " + available + " among " + String.join(", ", survey.targets())
                    + ". Nothing has changed. Add hosts to the client's addresses, or ask for fewer replicas."
                    + (trouble.isEmpty() ? "" : " " + trouble));
        }
    }
}
