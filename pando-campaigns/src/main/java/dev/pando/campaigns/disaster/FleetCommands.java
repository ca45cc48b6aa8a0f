package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.groups.BackupUploads;
import dev.pando.client.groups.FleetClient;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulated operator's {@code pando groups} commands with the client code of the CLI. Each command runs in a
 * {@link ClientProcess} of its own. A command that may destroy data is also recorded in the oracle's
 * {@link Confirmations}.
 *
 * <p>The returned futures never fail. A boolean result says whether the command has succeeded.
 *
 * @param via the addresses of the hosts that a command contacts first, as in {@code --via}
 */
record FleetCommands(FleetSite site, Oracle oracle, List<String> via) {
    private static final int PARALLEL_MOVES = 4;
    private static final List<String> NO_MORE_HOSTS = List.of();
    private static final Set<String> ALL_GROUPS = Set.of();

    /** The operator interrupts a command after this time. Its operation continues. */
    private static final long TIMEOUT_NANOS = 8 * SECOND;

    FleetCommands via(List<String> addresses) {
        return new FleetCommands(site, oracle, addresses);
    }

    FleetCommands via(OperatedHost host) {
        return via(List.of(host.address()));
    }

    /** Lists the groups. The result is empty if the command fails. */
    CompletableFuture<Optional<GroupListing>> list() {
        return launch("list", FleetCommands::fetchListing).handle((listing, failure) -> Optional.ofNullable(listing));
    }

    private static CompletableFuture<GroupListing> fetchListing(FleetClient client) {
        return client.survey(NO_MORE_HOSTS, ALL_GROUPS).thenApply(survey -> survey.listing(List.of()));
    }

    CompletableFuture<Boolean> ensure(List<String> groups, int replicas) {
        Goal goal = Goal.creation(Goal.Kind.ENSURE, groups, replicas);
        return run("ensure " + groups + " --replicas " + replicas, client -> operateUnlessComplete(client, goal));
    }

    private CompletableFuture<Boolean> operateUnlessComplete(FleetClient client, Goal goal) {
        return client.maySkip(goal).thenCompose(isComplete -> {
            if (isComplete) {
                return completedFuture(true);
            }
            return operate(client, goal);
        });
    }

    /** @param cluster empty to delete the whole name */
    CompletableFuture<Boolean> delete(String group, Optional<ClusterId> cluster) {
        Goal goal = cluster.map(id -> Goal.deletion(group, id)).orElseGet(() -> Goal.deletion(List.of(group)));
        return runDestructive(
                Confirmations.Kind.DELETE,
                candidate -> candidate.group.equals(group)
                        && cluster.orElse(candidate.id).equals(candidate.id),
                "delete " + group + cluster.map(id -> " --cluster " + id).orElse(""),
                client -> operate(client, goal));
    }

    CompletableFuture<Boolean> restore(String group, int replicas, byte[] backup) {
        return runDestructive(
                Confirmations.Kind.RESTORE,
                candidate -> candidate.group.equals(group),
                "restore " + group,
                client -> restore(client, group, replicas, backup));
    }

    private CompletableFuture<Boolean> restore(FleetClient client, String group, int replicas, byte[] backup) {
        return client.enrol(NO_MORE_HOSTS, /* excusesDead= */ false)
                .thenCompose(enrolled -> client.survey(NO_MORE_HOSTS, ALL_GROUPS))
                .thenApply(survey -> new BackupUploads(client, survey))
                .thenCompose(uploads -> uploadAndRestore(client, uploads, group, replicas, backup));
    }

    private CompletableFuture<Boolean> uploadAndRestore(
            FleetClient client, BackupUploads uploads, String group, int replicas, byte[] backup) {
        Goal goal = uploads.plan(Set.of(group), replicas, /* advanceIndexBy= */ 0);
        Goal.Upload upload = Objects.requireNonNull(goal.backups().get(group));
        return uploads.sendChunk(upload, 0, backup)
                .thenCompose(sent -> uploads.finish(upload))
                .thenCompose(kept -> operate(client, goal));
    }

    CompletableFuture<Boolean> adopt(String group, ClusterId cluster) {
        return runDestructive(
                Confirmations.Kind.ADOPT,
                candidate -> candidate.id.equals(cluster),
                "adopt " + group + " --cluster " + cluster,
                client -> client.repairs().adopt(group, cluster));
    }

    CompletableFuture<Boolean> merge(String host) {
        return runDestructive(
                Confirmations.Kind.MERGE,
                FleetCommands::coversNoCluster,
                "merge " + host,
                client -> client.repairs().merge(host));
    }

    CompletableFuture<Boolean> unfence(String host) {
        return runDestructive(
                Confirmations.Kind.UNFENCE,
                FleetCommands::coversNoCluster,
                "unfence " + host,
                client -> client.repairs().unfence(host));
    }

    /** Declares that the hosts of this command's addresses continue. */
    CompletableFuture<Boolean> giveUpOld() {
        return runDestructive(
                Confirmations.Kind.GIVE_UP_OLD,
                FleetCommands::coversNoCluster,
                "give-up-old",
                client -> client.sides().giveUpOld());
    }

    CompletableFuture<Boolean> rebuildFleetAndGiveUpOld() {
        return runDestructive(
                Confirmations.Kind.GIVE_UP_OLD,
                FleetCommands::coversNoCluster,
                "rebuild-fleet --give-up-old",
                client -> client.rebuild(/* givesUpOld= */ true));
    }

    CompletableFuture<Boolean> dismissAlarm() {
        return run("dismiss-alarm", client -> client.sides().dismissAlarm());
    }

    private static boolean coversNoCluster(ClusterFacts unused) {
        return false;
    }

    CompletableFuture<Boolean> resume(String group, String host) {
        return run("resume " + group + " " + host, client -> client.repairs().resume(group, host));
    }

    CompletableFuture<Boolean> replace(String group, String host) {
        return run("replace " + group + " " + host, client -> client.repairs().replace(group, host));
    }

    CompletableFuture<Boolean> drain(String host) {
        return run(
                "drain " + host, client -> operate(client, Goal.moves(Goal.Kind.DRAIN, List.of(host), PARALLEL_MOVES)));
    }

    CompletableFuture<Boolean> rebalance() {
        return run("rebalance", client -> operate(client, Goal.moves(Goal.Kind.REBALANCE, List.of(), PARALLEL_MOVES)));
    }

    CompletableFuture<Boolean> undrain(String host) {
        return run("undrain " + host, client -> commit(client, new Command.Undrain(host)));
    }

    CompletableFuture<Boolean> cancel(long operation) {
        return run("cancel " + operation, client -> commit(client, new Command.Cancel(operation)));
    }

    CompletableFuture<Boolean> removeHost(String host) {
        return run("remove-host " + host, client -> client.repairs().removeHost(host));
    }

    CompletableFuture<Boolean> rebuildFleet() {
        return run("rebuild-fleet", FleetClient::rebuild);
    }

    /** Runs {@code rebuild-fleet} on a machine whose firewall lets it reach only one host. */
    CompletableFuture<Boolean> rebuildFleetOutOfReach(OperatedHost only) {
        String client = site.idleClientMachine().host(); // the machine that the next command gets
        List<String> others = site.hosts(host -> host != only).stream()
                .map(host -> host.machine.host())
                .toList();
        setFirewall(client, others, /* isBlocking= */ true);
        CompletableFuture<Boolean> rebuild = via(only).rebuildFleet();
        return rebuild.whenComplete((done, failure) -> setFirewall(client, others, /* isBlocking= */ false));
    }

    private void setFirewall(String client, List<String> hosts, boolean isBlocking) {
        hosts.forEach(host -> site.world.network().resetConnections(client, host, isBlocking));
    }

    /** Finds the fleet, and commits a command in its metadata group. */
    private static CompletableFuture<Boolean> commit(FleetClient client, Command.OfClient command) {
        return client.census(NO_MORE_HOSTS, /* all= */ false).thenCompose(census -> client.commit(command));
    }

    /** Submits a goal, which the fleet pursues as a background operation, and waits until that operation ends. */
    private CompletableFuture<Boolean> operate(FleetClient client, Goal goal) {
        // The token identifies the operation. Its sign bit distinguishes it from an operation id.
        long token = SeededRandom.mix(site.now() + goal.hosts().hashCode()) | Long.MIN_VALUE;
        boolean excusesDead = !goal.hosts().isEmpty(); // a host that is to be drained may be down
        return client.enrol(NO_MORE_HOSTS, excusesDead)
                .thenCompose(enrolled -> client.commit(new Command.Submit(token, goal)))
                .thenCompose(done -> awaitSubmitted(client, token));
    }

    /** Waits for an operation. It has been submitted, so after any failure it may have taken effect. */
    private static CompletableFuture<Boolean> awaitSubmitted(FleetClient client, long token) {
        return follow(client, token, Optional.empty()).exceptionally(failure -> {
            throw new OutcomeUnknownException(Failures.messageOf(failure));
        });
    }

    private static CompletableFuture<Boolean> follow(FleetClient client, long token, Optional<Fleet.Operation> seen) {
        Request.Follow request = new Request.Follow(token, seen, /* knownSteps= */ 0);
        return client.follow(request).thenCompose(update -> followIfRunning(client, token, update.operation()));
    }

    private static CompletableFuture<Boolean> followIfRunning(
            FleetClient client, long token, Fleet.Operation operation) {
        return switch (operation.state()) {
            case RUNNING -> follow(client, token, Optional.of(operation));
            case DONE -> completedFuture(true);
            case FAILED, CANCELLED -> failedFuture(new OutcomeUnknownException(operation.toString()));
        };
    }

    /**
     * Runs a destructive command, and informs the oracle that the operator accepts its consequences for the clusters
     * that match {@code covers}. That confirmation is withdrawn if the command has definitely not taken effect.
     */
    private <T> CompletableFuture<Boolean> runDestructive(
            Confirmations.Kind kind,
            Predicate<ClusterFacts> covers,
            String commandLine,
            Function<FleetClient, CompletableFuture<T>> command) {
        Confirmations.Confirmation confirmation = oracle.confirmations.begin(kind, covers);
        return launch(commandLine, command).handle((result, failure) -> {
            oracle.sample();
            boolean mayHaveTakenEffect =
                    failure == null || Failures.unchecked(failure) instanceof OutcomeUnknownException;
            confirmation.end(mayHaveTakenEffect);
            site.reached.reachedIf(failure == null && kind == Confirmations.Kind.ADOPT, Situation.CLUSTER_ADOPTED);
            site.reached.reachedIf(failure == null && kind == Confirmations.Kind.RESTORE, Situation.GROUP_RESTORED);
            return failure == null;
        });
    }

    private <T> CompletableFuture<Boolean> run(
            String commandLine, Function<FleetClient, CompletableFuture<T>> command) {
        return Async.succeeds(launch(commandLine, command));
    }

    /**
     * Runs a command in a new process. The future gets the command's result or failure after the process has exited.
     */
    private <T> CompletableFuture<T> launch(String commandLine, Function<FleetClient, CompletableFuture<T>> command) {
        site.log(null, "operator: " + commandLine + " --via " + String.join(",", via));
        ClientProcess process = new ClientProcess(site, via);
        CompletableFuture<T> running = Async.start(() -> command.apply(process.fleet()));
        site.schedule(TIMEOUT_NANOS, () -> running.completeExceptionally(new OutcomeUnknownException("Interrupted.")));
        CompletableFuture<T> ended = new CompletableFuture<>();
        site.after(running, () -> {
            process.exit();
            Throwable failure = running.handle((result, thrown) -> thrown).join();
            report(commandLine, failure);
            Async.forward(() -> running, ended);
        });
        return ended;
    }

    /** Logs a command's outcome. A command may fail, but an unexpected type of exception is a violation. */
    private void report(String commandLine, @Nullable Throwable failure) {
        if (failure == null) {
            site.log(null, "operator: " + commandLine + " succeeds");
            return;
        }
        RuntimeException cause = Failures.unchecked(failure);
        site.log(null, "operator: " + commandLine + " fails: " + cause);
        if (!(cause instanceof RaftException || cause instanceof IllegalArgumentException)) {
            site.violated(new Violation("Client", commandLine + " threw " + cause, cause));
        }
    }
}
