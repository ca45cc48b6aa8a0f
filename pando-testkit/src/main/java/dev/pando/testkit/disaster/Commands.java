package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;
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
 * Runs {@code pando groups} commands through some hosts, each in a process of its own, with the client code of the CLI.
 * A future returns whether its command has succeeded, and never fails.
 */
record Commands(Site site, Oracle oracle, List<String> via) {
    /** The operator interrupts a command after this time. Its operation continues. */
    private static final long TIMEOUT_NANOS = 8 * SECOND;

    Commands via(List<String> addresses) {
        return new Commands(site, oracle, addresses);
    }

    Commands via(OperatedHost host) {
        return via(List.of(host.address()));
    }

    CompletableFuture<Optional<GroupListing>> list() {
        return launch("list", client -> client.survey(List.of(), Set.of())
                        .thenApply(survey -> survey.listing(List.of())))
                .handle((listing, failure) -> Optional.ofNullable(listing));
    }

    CompletableFuture<Boolean> ensure(List<String> groups, int replicas) {
        Goal goal = Goal.creation(Goal.Kind.ENSURE, groups, replicas);
        return run("ensure " + groups + " --replicas " + replicas, client -> client.maySkip(goal)
                .thenCompose(isComplete -> isComplete ? completedFuture(true) : operate(client, goal)));
    }

    /** @param cluster empty to delete the whole name */
    CompletableFuture<Boolean> delete(String group, Optional<ClusterId> cluster) {
        Goal goal = cluster.map(id -> Goal.deletion(group, id)).orElseGet(() -> Goal.deletion(List.of(group)));
        return confirm(
                Confirmations.Kind.DELETE,
                each -> each.group.equals(group) && cluster.orElse(each.id).equals(each.id),
                "delete " + group + cluster.map(id -> " --cluster " + id).orElse(""),
                client -> operate(client, goal));
    }

    CompletableFuture<Boolean> restore(String group, int replicas, byte[] backup) {
        return confirm(
                Confirmations.Kind.RESTORE,
                each -> each.group.equals(group),
                "restore " + group,
                client -> restore(client, group, replicas, backup));
    }

    private CompletableFuture<Boolean> restore(FleetClient client, String group, int replicas, byte[] backup) {
        return client.enrol(List.of(), false)
                .thenCompose(enrolled -> client.survey(List.of(), Set.of()))
                .thenCompose(survey -> {
                    BackupUploads uploads = new BackupUploads(client, survey);
                    Goal goal = uploads.plan(Set.of(group), replicas, 0);
                    Goal.Upload upload = Objects.requireNonNull(goal.backups().get(group));
                    return uploads.sendChunk(upload, 0, backup)
                            .thenCompose(sent -> uploads.finish(upload))
                            .thenCompose(kept -> operate(client, goal));
                });
    }

    CompletableFuture<Boolean> adopt(String group, ClusterId cluster) {
        return confirm(
                Confirmations.Kind.ADOPT,
                each -> each.id.equals(cluster),
                "adopt " + group + " --cluster " + cluster,
                client -> client.repairs().adopt(group, cluster));
    }

    CompletableFuture<Boolean> merge(String host) {
        return confirm(Confirmations.Kind.MERGE, each -> false, "merge " + host, client -> client.repairs()
                .merge(host));
    }

    CompletableFuture<Boolean> unfence(String host) {
        return confirm(Confirmations.Kind.UNFENCE, each -> false, "unfence " + host, client -> client.repairs()
                .unfence(host));
    }

    CompletableFuture<Boolean> resume(String group, String host) {
        return run("resume " + group + " " + host, client -> client.repairs().resume(group, host));
    }

    CompletableFuture<Boolean> replace(String group, String host) {
        return run("replace " + group + " " + host, client -> client.repairs().replace(group, host));
    }

    CompletableFuture<Boolean> drain(String host) {
        return run("drain " + host, client -> operate(client, Goal.moves(Goal.Kind.DRAIN, List.of(host), 4)));
    }

    CompletableFuture<Boolean> rebalance() {
        return run("rebalance", client -> operate(client, Goal.moves(Goal.Kind.REBALANCE, List.of(), 4)));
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
        others.forEach(other -> site.world.network().resetConnections(client, other, true));
        return via(only)
                .rebuildFleet()
                .whenComplete((done, failure) ->
                        others.forEach(other -> site.world.network().resetConnections(client, other, false)));
    }

    private static CompletableFuture<Boolean> commit(FleetClient client, Command.OfClient command) {
        return client.census(List.of(), false).thenCompose(census -> client.commit(command));
    }

    private CompletableFuture<Boolean> operate(FleetClient client, Goal goal) {
        long token = SeededRandom.mix(site.now() + goal.hosts().hashCode()) | Long.MIN_VALUE;
        return client.enrol(List.of(), !goal.hosts().isEmpty())
                .thenCompose(enrolled -> client.commit(new Command.Submit(token, goal)))
                .thenCompose(done -> follow(client, token, Optional.empty()).exceptionally(failure -> {
                    throw new OutcomeUnknownException(Failures.messageOf(failure));
                }));
    }

    private static CompletableFuture<Boolean> follow(FleetClient client, long token, Optional<Fleet.Operation> seen) {
        return client.follow(new Request.Follow(token, seen, 0)).thenCompose(update -> switch (update.operation()
                .state()) {
            case RUNNING -> follow(client, token, Optional.of(update.operation()));
            case DONE -> completedFuture(true);
            case FAILED, CANCELLED ->
                failedFuture(new OutcomeUnknownException(update.operation().toString()));
        });
    }

    /** Runs a destructive command. One that fails with a definite outcome excuses nothing. */
    private <T> CompletableFuture<Boolean> confirm(
            Confirmations.Kind kind,
            Predicate<ClusterFacts> covers,
            String line,
            Function<FleetClient, CompletableFuture<T>> command) {
        Confirmations.Confirmation confirmation = oracle.confirmations.begin(kind, covers);
        return launch(line, command).handle((result, failure) -> {
            oracle.sample();
            confirmation.end(failure == null || Failures.unchecked(failure) instanceof OutcomeUnknownException);
            site.reached.reachedIf(failure == null && kind == Confirmations.Kind.ADOPT, Situation.CLUSTER_ADOPTED);
            site.reached.reachedIf(failure == null && kind == Confirmations.Kind.RESTORE, Situation.GROUP_RESTORED);
            return failure == null;
        });
    }

    private <T> CompletableFuture<Boolean> run(String line, Function<FleetClient, CompletableFuture<T>> command) {
        return Async.succeeds(launch(line, command));
    }

    private <T> CompletableFuture<T> launch(String line, Function<FleetClient, CompletableFuture<T>> command) {
        site.log(null, "operator: " + line + " --via " + String.join(",", via));
        ClientProcess process = new ClientProcess(site, via);
        CompletableFuture<T> running = Async.start(() -> command.apply(process.fleet()));
        site.schedule(TIMEOUT_NANOS, () -> running.completeExceptionally(new OutcomeUnknownException("Interrupted.")));
        CompletableFuture<T> ended = new CompletableFuture<>();
        site.after(running, () -> {
            process.exit();
            report(line, running.handle((result, failure) -> failure).join());
            Async.forward(() -> running, ended);
        });
        return ended;
    }

    private void report(String line, @Nullable Throwable failure) {
        if (failure == null) {
            site.log(null, "operator: " + line + " succeeds");
            return;
        }
        RuntimeException cause = Failures.unchecked(failure);
        site.log(null, "operator: " + line + " fails: " + cause);
        if (!(cause instanceof RaftException || cause instanceof IllegalArgumentException)) {
            site.violated(new Violation("Client", line + " threw " + cause, cause));
        }
    }
}
