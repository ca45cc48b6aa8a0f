package dev.pando.testkit.hosts;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.HostOptions;
import dev.pando.client.groups.FleetClient;
import dev.pando.client.hosts.HostConnections;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A process that administers a fleet with the production client, as {@link dev.pando.Groups} does without blocking. */
final class FleetCaller {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final SimulatedMachine machine;
    private final Environment process;
    private final HostConnections connections;
    private final FleetClient client;

    FleetCaller(SimulatedHosts hosts, List<SimulatedHost> via) {
        machine = hosts.newClientMachine();
        process = machine.startHost(HostOptions.defaults().threads(1), new HostObserver() {});
        connections = new HostConnections(
                process.transport(),
                this::newLoop,
                via.stream().map(SimulatedHost::address).toList());
        client = connections.fleetClient(newLoop(), TIMEOUT, process::random);
    }

    /** The machine's owner receives the loop's failures. */
    EventLoop newLoop() {
        return process.loop(LoopKind.RAFT, "caller", failure -> {});
    }

    SimulatedMachine machine() {
        return machine;
    }

    HostConnections connections() {
        return connections;
    }

    FleetClient client() {
        return client;
    }

    CompletableFuture<Boolean> commit(Command.OfClient command) {
        return client.enrol(List.of(), false).thenCompose(enrolled -> client.commit(command));
    }

    /** Records an operation, and returns its token. */
    CompletableFuture<Long> submit(Goal goal) {
        long token = process.random() | Long.MIN_VALUE;
        return commit(new Command.Submit(token, goal)).thenApply(done -> token);
    }

    /** Records an operation, and follows it to its end. */
    CompletableFuture<Progress> run(Goal goal) {
        return submit(goal).thenCompose(token -> follow(token, Optional.empty()));
    }

    private CompletableFuture<Progress> follow(long token, Optional<Fleet.Operation> seen) {
        return client.follow(new Request.Follow(token, seen, 0))
                .thenCompose(update -> update.operation().state() == Fleet.Operation.State.RUNNING
                        ? follow(token, Optional.of(update.operation()))
                        : completedFuture(update.progress()));
    }

    CompletableFuture<GroupListing> list() {
        return client.survey(List.of(), Set.of()).thenApply(survey -> survey.listing(List.of()));
    }
}
