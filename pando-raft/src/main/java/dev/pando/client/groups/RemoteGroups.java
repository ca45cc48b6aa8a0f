package dev.pando.client.groups;

import dev.pando.Backup;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.InvalidDataException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RebalanceOptions;
import dev.pando.RebalanceReport;
import dev.pando.UnknownGroupException;
import dev.pando.client.groups.Task.Request;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.internal.GroupNames;
import dev.pando.transport.Address;
import dev.pando.transport.HostPacket.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The {@link Groups} implementation. Each call surveys the hosts, plans, and runs the plan on the calling thread. */
public final class RemoteGroups implements Groups {
    /** Half of the operations that a host runs at once. */
    private static final int PARALLELISM = 32;

    /** Each restore sends a whole backup, and then the whole group to its other hosts. */
    private static final int RESTORE_PARALLELISM = 4;

    private final HostAccess hosts;
    private final AbandonedRequests abandoned;
    private final Surveyor surveyor;

    public RemoteGroups(HostAccess hosts) {
        this.hosts = hosts;
        this.abandoned = new AbandonedRequests(hosts);
        this.surveyor = new Surveyor(hosts, abandoned, hosts.given());
    }

    @Override
    public GroupListing list() {
        return surveyor.takeForListing().listing();
    }

    @Override
    public String addressOf(String host) {
        return surveyor.addressOf(normalized(host));
    }

    @Override
    public void create(List<String> names, int replicas) {
        List<String> unused = create(checked(names), replicas, false);
    }

    @Override
    public List<String> ensure(List<String> names, int replicas) {
        return create(checked(names), replicas, true);
    }

    private List<String> create(List<String> names, int replicas, boolean mayExist) {
        checkReplicas(replicas);
        Survey survey =
                mayExist ? surveyor.takeWhenNone(among(names).and(GroupView::isChanging)) : surveyor.takeForPlan();
        Creation creation = new Creation(survey, replicas);
        if (!mayExist) {
            creation.requireAbsent(names, Creation.HOW_TO_COMPLETE);
        }
        survey.requireAllHosts(List.of());
        List<Task> tasks = creation.tasks(names);
        TaskRunner.run(hosts, abandoned, survey, tasks, PARALLELISM, Creation.HOW_TO_COMPLETE);
        return tasks.stream().map(Task::group).toList();
    }

    @Override
    public void restore(Map<String, Path> backups, int replicas, long advanceIndexBy) {
        checkReplicas(replicas);
        List<String> names = checked(List.copyOf(new TreeSet<>(backups.keySet())));
        Map<String, Path> files = Map.copyOf(backups);
        names.forEach(name -> verify(Objects.requireNonNull(files.get(name))));
        Survey survey = surveyor.takeForPlan();
        Creation creation = new Creation(survey, replicas);
        creation.requireAbsent(names, "Delete a group before restoring it. " + Creation.HOW_TO_COMPLETE_RESTORE);
        survey.requireAllHosts(List.of());
        List<Task> tasks = names.stream()
                .map(name -> creation.restore(name, Objects.requireNonNull(files.get(name)), advanceIndexBy))
                .toList();
        TaskRunner.run(hosts, abandoned, survey, tasks, RESTORE_PARALLELISM, Creation.HOW_TO_COMPLETE_RESTORE);
    }

    private static void verify(Path backup) {
        try {
            Backup unused = Backup.verify(backup);
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    private static void checkReplicas(int replicas) {
        if (replicas < 1) {
            throw new IllegalArgumentException("A group needs at least 1 replica, not " + replicas + ".");
        }
    }

    @Override
    public List<String> delete(List<String> names) {
        return deleteAll(among(checked(names)), true);
    }

    @Override
    public boolean delete(String name, ClusterId cluster) {
        Objects.requireNonNull(cluster, "cluster");
        Predicate<GroupView> isNamed = among(List.of(GroupNames.check(name)));
        if (cluster.equals(ClusterId.UNKNOWN)) {
            throw new IllegalArgumentException("The id " + cluster + " stands for an unknown cluster. Resume or replace"
                    + " the replicas that do not know theirs, or delete the whole name.");
        }
        return !deleteAll(isNamed.and(group -> group.cluster().equals(cluster)), false)
                .isEmpty();
    }

    private List<String> deleteAll(Predicate<GroupView> isSelected, boolean isByName) {
        Survey survey = surveyor.takeWhenNone(isSelected.and(GroupView::isChanging));
        survey.requireAllHosts(List.of());
        List<GroupView> selected = survey.groups().stream().filter(isSelected).toList();
        if (isByName) {
            selected.forEach(group -> requireOneCluster(survey, group.name()));
        }
        List<Task> tasks = selected.stream()
                .map(group -> new Task(group.name(), "delete group '" + group.name() + "'", deletion(group, isByName)))
                .toList();
        TaskRunner.run(hosts, abandoned, survey, tasks, PARALLELISM, "Delete again to finish.");
        if (!tasks.isEmpty()) {
            Survey unused = surveyor.takeWhenNone(isSelected); // a host deletes a replica shortly after it has left
        }
        return tasks.stream().map(Task::group).toList();
    }

    /**
     * Replicas that do not run go first, so that the others keep their quorum as they leave.
     *
     * @param isByName if false, a replica that may belong to another cluster of the name keeps its files
     */
    private static List<Request> deletion(GroupView group, boolean isByName) {
        if (group.leader() == null && group.hasQuorum()) {
            throw noLeader(group);
        }
        List<Request> requests = new ArrayList<>();
        boolean isOrderly = group.leader() != null && group.hasQuorum();
        Predicate<Seat> leaves = seat -> isOrderly && seat.isRunning() && seat.role() != null;
        for (Seat seat : group.seats().stream().filter(leaves.negate()).toList()) {
            if (isOrderly && seat.role() != null) {
                requests.add(Request.of(group.leaderHost(), Operation.REMOVE, group, seat.member()));
            }
            if (isByName ? seat.report() != null : seat.isProvenIn(group.cluster())) {
                requests.add(Request.discarding(seat, group));
            }
        }
        if (isOrderly) {
            group.hosts(leaves).stream()
                    .filter(host -> !host.equals(group.leader()))
                    .forEach(host -> requests.add(Request.of(host, Operation.LEAVE, group, null)));
            requests.add(Request.of(group.leaderHost(), Operation.DELETE, group, null));
        }
        return requests;
    }

    @Override
    public void resume(String group, String host) {
        Survey survey = surveyWith(GroupNames.check(group), host);
        Request request = new Request(resolve(survey, host), Operation.RESUME, ClusterId.UNKNOWN, null, List.of());
        runOne(survey, group, "resume", request);
    }

    @Override
    public void replace(String name, String host) {
        Survey survey = surveyWith(GroupNames.check(name), host);
        String address = resolve(survey, host);
        requireOneCluster(survey, name);
        for (GroupView group : survey.named(name)) {
            for (Seat seat : group.seats()) {
                if (seat.host().equals(address) && (seat.role() != null || group.leader() == null)) {
                    runOne(survey, name, "replace", replacement(group, seat));
                    return;
                }
            }
        }
        throw new UnknownGroupException(
                "No group '" + name + "' has a member on host " + address + ". List the groups to see their hosts.");
    }

    private static Request replacement(GroupView group, Seat seat) {
        if (seat.state() == Seat.State.UNREACHABLE) {
            throw new NoLeaderException("Host " + seat.host() + " did not respond. Nothing has changed. Retry when it"
                    + " is up, or drain it if it is permanently lost.");
        }
        if (!seat.isDown() && seat.state() != Seat.State.MISSING) {
            throw new NotDoneException("The replica of group '" + group.name() + "' on " + seat.host() + " is "
                    + seat.state().label() + ". Only one that has failed, is stopped or is missing can be replaced.");
        }
        if (seat.isUnfinishedMove()) {
            throw new NotDoneException("The replica of group '" + group.name() + "' on " + seat.host()
                    + " belongs to an unfinished move. Rebalance instead, which removes it.");
        }
        if (group.leader() == null) {
            throw noLeader(group);
        }
        return seat.isDown()
                ? Request.joining(seat.host(), Operation.REPLACE, group, null)
                : Request.joining(seat.host(), Operation.JOIN, group, seat.member());
    }

    private Survey surveyWith(String group, String host) {
        return surveyor.including(List.of(normalized(host)))
                .takeWhenNone(among(List.of(group)).and(GroupView::isChanging));
    }

    private static String resolve(Survey survey, String host) {
        return survey.resolve(normalized(host));
    }

    private static String normalized(String host) {
        return Address.parse(Objects.requireNonNull(host, "host")).toString();
    }

    private void runOne(Survey survey, String group, String verb, Request request) {
        String purpose = verb + " the replica of group '" + group + "' on " + request.host();
        TaskRunner.run(hosts, abandoned, survey, List.of(new Task(group, purpose, List.of(request))), 1, "");
    }

    @Override
    public RebalanceReport rebalance(RebalanceOptions options) {
        return new Rebalance(hosts, abandoned, surveyor, Objects.requireNonNull(options, "options"), false).run();
    }

    @Override
    public RebalanceReport drain(String host, RebalanceOptions options) {
        return new Rebalance(hosts, abandoned, surveyor, options.drain(host), true).run();
    }

    private static List<String> checked(List<String> names) {
        return names.stream().map(GroupNames::check).distinct().toList();
    }

    private static Predicate<GroupView> among(List<String> names) {
        Set<String> wanted = Set.copyOf(names);
        return group -> wanted.contains(group.name());
    }

    private static void requireOneCluster(Survey survey, String name) {
        List<GroupView> clusters = survey.named(name);
        if (clusters.size() > 1) {
            throw new NotDoneException("The name '" + name + "' was started more than once, and belongs to "
                    + clusters.stream()
                            .map(group ->
                                    describe(group.cluster()) + " on " + String.join(", ", group.hosts(seat -> true)))
                            .collect(Collectors.joining(" and "))
                    + ". Nothing has changed. Delete all but one by cluster id (in the CLI, with --cluster).");
        }
    }

    private static String describe(ClusterId cluster) {
        return cluster.equals(ClusterId.UNKNOWN) ? "an unknown cluster" : "cluster " + cluster;
    }

    private static NoLeaderException noLeader(GroupView group) {
        return new NoLeaderException(
                "Group '" + group.name() + "' cannot be changed now. " + group.trouble() + " Nothing has changed.");
    }
}
