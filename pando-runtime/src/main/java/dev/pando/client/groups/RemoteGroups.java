package dev.pando.client.groups;

import static dev.pando.client.groups.OperationCall.await;
import static dev.pando.client.groups.OperationCall.awaitChange;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RebalanceOptions;
import dev.pando.RebalanceReport;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.plan.RebalancePlan;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.call.Interrupts;
import dev.pando.transport.Address;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The {@link Groups} implementation. It checks arguments and blocks; the fleet decides and acts. Thread-safe.
 *
 * <p>A <em>fleet</em> is a set of hosts that share replicated metadata. A typical change first <em>enrols</em> the
 * hosts, which brings them into one fleet. It then submits a {@link Goal}, and follows the operation that the fleet
 * runs for it. A {@link Census} finds the running hosts, and a {@link Survey} adds their replicas.
 */
public final class RemoteGroups implements Groups {
    private final Supplier<FleetClient> clients;
    private final Consumer<Fleet.Operation> listener;

    /** @param clients acquires the client's threads and connections on first use */
    public RemoteGroups(Supplier<FleetClient> clients, Consumer<Fleet.Operation> listener) {
        this.clients = clients;
        this.listener = listener;
    }

    private FleetClient client() {
        FleetClient client = clients.get();
        client.hosts.checkMayBlock();
        Interrupts.check("the hosts were asked");
        return client;
    }

    @Override
    public Groups withProgress(Consumer<Fleet.Operation> added) {
        return new RemoteGroups(clients, listener.andThen(added));
    }

    @Override
    public GroupListing list() {
        Survey survey = await(client().survey(List.of(), Set.of()));
        Set<String> known = survey.addresses();
        // Without a fleet's list of hosts, list the given addresses, so that those that are down appear too.
        return survey.listing(
                survey.hosts().isEmpty()
                        ? client().given.stream()
                                .map(host -> HostAliases.resolve(survey.census().resolve(host), known))
                                .toList()
                        : List.of());
    }

    @Override
    public String addressOf(String host) {
        String address = normalized(host);
        HostAccess hosts = client().hosts;
        return await(hosts.run(() -> hosts.call(address, new Request.Describe())))
                .address();
    }

    @Override
    public void create(List<String> names, int replicas) {
        run(Goal.creation(Goal.Kind.CREATE, names, replicas));
    }

    /** Applications call this whenever they start, also during an upgrade or an outage of the metadata group. */
    @Override
    public List<String> ensure(List<String> names, int replicas) {
        Goal goal = Goal.creation(Goal.Kind.ENSURE, names, replicas);
        if (await(client().maySkip(goal))) {
            return List.of();
        }
        try {
            return goal.names().stream().filter(Set.copyOf(run(goal))::contains).toList();
        } catch (NoLeaderException e) {
            // The fleet cannot be changed now, which does not matter if the groups are complete.
            if (await(client().isComplete(goal))) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public void restore(Map<String, Path> backups, int replicas, long advanceIndexBy) {
        Map<String, Path> files = new TreeMap<>(Map.copyOf(backups));
        // Rejects invalid names and replica counts before anything is uploaded.
        Goal unusedAfterItsChecks = Goal.creation(Goal.Kind.CREATE, files.keySet(), replicas);
        if (advanceIndexBy < 0) {
            throw new IllegalArgumentException("The index cannot be advanced by " + advanceIndexBy + ".");
        }
        files.values().forEach(BackupUploads::verify);
        await(client().enrol(List.of(), false));
        run(new BackupUploads(client(), await(client().survey(List.of(), Set.of())))
                .send(files, replicas, advanceIndexBy));
    }

    @Override
    public List<String> delete(List<String> names) {
        return run(Goal.deletion(names)).stream().sorted(GroupNames.ORDER).toList();
    }

    @Override
    public boolean delete(String name, ClusterId cluster) {
        Objects.requireNonNull(name, "name");
        if (Objects.requireNonNull(cluster, "cluster").equals(ClusterId.UNKNOWN)) {
            throw new IllegalArgumentException("The id " + cluster
                    + " stands for an unknown cluster. Resume or replace the replicas that do not"
                    + " know theirs, or delete the whole name.");
        }
        return !run(Goal.deletion(name, cluster)).isEmpty();
    }

    /** Returns the groups that the operation has changed. */
    private List<String> run(Goal goal) {
        if (goal.names().isEmpty()) {
            return List.of();
        }
        await(client().enrol(List.of(), false));
        if (goal.kind() == Goal.Kind.DELETE) {
            await(client().repairs().requireUnambiguous(goal.names()));
        }
        return new OperationCall(client(), listener, (step, left) -> {})
                .run(goal)
                .groups();
    }

    @Override
    public void resume(String group, String host) {
        awaitChange(client().repairs().resume(GroupNames.check(group), normalized(host)));
    }

    @Override
    public void replace(String group, String host) {
        awaitChange(client().repairs().replace(GroupNames.check(group), normalized(host)));
    }

    @Override
    public void adopt(String name, ClusterId cluster) {
        Objects.requireNonNull(cluster, "cluster");
        GroupNames.check(name);
        if (cluster.equals(ClusterId.UNKNOWN)) {
            throw new IllegalArgumentException(
                    "The id " + cluster + " means an unknown cluster, which cannot be adopted.");
        }
        awaitChange(client().repairs().adopt(name, cluster));
    }

    @Override
    public void merge(String host) {
        awaitChange(client().repairs().merge(normalized(host)));
    }

    @Override
    public boolean unfence(String host) {
        return awaitChange(client().repairs().unfence(normalized(host)));
    }

    @Override
    public RebalanceReport rebalance(RebalanceOptions options) {
        return move(Goal.Kind.REBALANCE, options);
    }

    @Override
    public RebalanceReport drain(String host, RebalanceOptions options) {
        return move(Goal.Kind.DRAIN, options.drain(host));
    }

    /**
     * Runs a rebalance or a drain. A host to drain may be permanently lost, so if one is named, a fleet may form
     * although hosts do not respond. A host to drain that responds and has no fleet is enrolled first.
     */
    private RebalanceReport move(Goal.Kind kind, RebalanceOptions options) {
        List<String> named = options.drained();
        Survey survey = await(client().survey(named, Set.of()));
        Goal goal = Goal.moves(
                kind,
                named.stream().map(host -> resolve(survey, host)).distinct().toList(),
                options.parallelism());
        if (options.isDryRun()) {
            survey.listing(List.of()).requireComplete();
            return new RebalancePlan(goal, survey, Map.of()).dryRun();
        }
        await(client().enrol(
                        survey.census().found().stream()
                                .filter(host -> !host.hasFleet() && goal.hosts().contains(host.address()))
                                .map(host -> survey.census().route(host.address()))
                                .toList(),
                        !named.isEmpty()));
        OperationCall call = new OperationCall(client(), listener, options.progress());
        List<String> warnings = call.run(goal).warnings();
        return new RebalanceReport(call.steps(), warnings);
    }

    @Override
    public void undrain(String host) {
        String address = resolve(surveyWith(host), host);
        requireFleet();
        awaitChange(client().commit(new Command.Undrain(address)));
    }

    @Override
    public boolean removeHost(String host) {
        return awaitChange(client().repairs().removeHost(resolve(surveyWith(host), host)));
    }

    @Override
    public void rebuildFleet() {
        awaitChange(client().rebuild());
    }

    @Override
    public void rebuildFleetAndGiveUpOld() {
        awaitChange(client().rebuild(/* givesUpOld= */ true));
    }

    @Override
    public List<String> giveUpOldHosts() {
        return awaitChange(client().sides().giveUpOld());
    }

    @Override
    public boolean dismissAlarm() {
        return awaitChange(client().sides().dismissAlarm());
    }

    @Override
    public List<Fleet.Operation> operations() {
        Census census = await(client().census(List.of(), false));
        // The anchor is the host that represents the fleet. A page of no groups still has the operations.
        return Formation.anchor(census)
                .map(anchor -> await(client().hosts.run(() -> census.call(anchor, new Request.Read("", 0))))
                        .fleet()
                        .operations())
                .orElse(List.of());
    }

    @Override
    public Fleet.Operation follow(long operation) {
        requireFleet();
        return new OperationCall(client(), listener, (step, left) -> {})
                .follow(checked(operation), Long.MAX_VALUE)
                .operation();
    }

    @Override
    public boolean cancel(long operation) {
        requireFleet();
        return awaitChange(client().commit(new Command.Cancel(checked(operation))));
    }

    private void requireFleet() {
        if (Formation.anchor(await(client().census(List.of(), false))).isEmpty()) {
            throw new NotDoneException(
                    "The hosts have not formed a fleet, so none is drained and there are no operations.");
        }
    }

    private static long checked(long operation) {
        if (operation < 1) {
            throw new IllegalArgumentException("An operation's id is 1 or more, not " + operation + ".");
        }
        return operation;
    }

    private Survey surveyWith(String host) {
        return await(client().survey(List.of(normalized(host)), Set.of()));
    }

    private static String resolve(Survey survey, String host) {
        return HostAliases.resolve(survey.census().resolve(normalized(host)), survey.addresses());
    }

    private static String normalized(String host) {
        return Address.parse(Objects.requireNonNull(host, "host")).toString();
    }
}
