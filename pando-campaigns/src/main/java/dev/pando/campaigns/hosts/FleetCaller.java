package dev.pando.campaigns.hosts;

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

/**
 * A simulated process that administers a fleet: a set of hosts that manage many Raft groups together.
 *
 * <p>Applications use {@link dev.pando.Groups} for that, but its calls block, which the simulation's only thread must
 * not do. This class therefore calls the underlying {@link FleetClient}, from a simulated machine of its own.
 */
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

    /** Creates a loop without a failure handler, because the simulated machine already reports a task that throws. */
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

    /** Brings the hosts into one fleet if necessary, and then commits a command to the fleet's metadata. */
    CompletableFuture<Boolean> commit(Command.OfClient command) {
        return client.enrol(List.of(), /* excusesDead= */ false).thenCompose(enrolled -> client.commit(command));
    }

    /** Asks the fleet to begin an operation. Returns the token, a random number that identifies the operation. */
    CompletableFuture<Long> submit(Goal goal) {
        long token = process.random() | Long.MIN_VALUE; // negative, to differ from every operation id
        return commit(new Command.Submit(token, goal)).thenApply(done -> token);
    }

    /** Asks the fleet to begin an operation, and polls until the operation has ended. */
    CompletableFuture<Progress> run(Goal goal) {
        return submit(goal).thenCompose(token -> follow(token, Optional.empty()));
    }

    private CompletableFuture<Progress> follow(long token, Optional<Fleet.Operation> seen) {
        Request.Follow request = new Request.Follow(token, seen, /* knownSteps= */ 0);
        return client.follow(request).thenCompose(update -> {
            if (update.operation().state() == Fleet.Operation.State.RUNNING) {
                return follow(token, Optional.of(update.operation()));
            }
            return completedFuture(update.progress());
        });
    }

    CompletableFuture<GroupListing> list() {
        return client.survey(List.of(), Set.of()).thenApply(survey -> survey.listing(List.of()));
    }
}
