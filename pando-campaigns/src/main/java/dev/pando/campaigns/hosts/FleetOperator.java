package dev.pando.campaigns.hosts;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The administrators of a simulated fleet: a set of hosts that manage many Raft groups together.
 *
 * <p>During the faults, several {@link FleetCaller}s create and delete groups, drain hosts and rebalance, at random and
 * concurrently. A call may fail, but only with a specific Pando exception. After the faults, the run calls
 * {@link #repair} to bring every group back. Runs on the simulation's thread.
 */
public final class FleetOperator {
    private static final long SECOND = 1_000_000_000;
    private static final int CALLERS = 2;
    private static final int MAX_CALLS_IN_FLIGHT = 8;
    private static final int MAX_ZONES = 3;
    private static final int MAX_PARALLEL_MOVES = 3;
    private static final long REPAIR_INTERVAL_NANOS = 2 * SECOND;
    private static final int REPLACES_HOSTS_PER_MILLE = 300;
    private static final int ANOTHER_CALL_PER_MILLE = 300;
    private static final int START_ON_HOST_PER_MILLE = 300;
    private static final int RANDOM_SIZE_PER_MILLE = 300;

    private final SimulatedHosts hosts;
    private final List<String> names;
    private final BiConsumer<SimulatedMachine, String> onCall;
    private final SeededRandom random;
    private final List<FleetCaller> callers = new ArrayList<>();

    private int callsInFlight;
    private long endNanos;
    private long nextRepairNanos;
    private String lastProblem = "none";

    /**
     * Configures the hosts, which must not have started yet.
     *
     * @param names the names of the run's groups
     * @param onCall receives the machine and a description of each call
     */
    public FleetOperator(SimulatedHosts hosts, List<String> names, BiConsumer<SimulatedMachine, String> onCall) {
        this.hosts = hosts;
        this.names = names;
        this.onCall = onCall;
        this.random = hosts.world().newRandom("fleet operator");
        List<String> peers = choosePeers();
        configureHosts(peers);
        while (callers.size() < CALLERS) {
            List<SimulatedHost> contacts = chooseContacts(peers);
            callers.add(new FleetCaller(hosts, contacts));
        }
    }

    /** Chooses the hosts that form the fleet by themselves. If there are none, the first call forms the fleet. */
    private List<String> choosePeers() {
        int peerCount = random.oneOf(List.of(0, 1, hosts.all().size()));
        return hosts.all().stream().limit(peerCount).map(SimulatedHost::address).toList();
    }

    private void configureHosts(List<String> peers) {
        List<SimulatedHost> all = hosts.all();
        int zones = random.nextInt(1, MAX_ZONES + 1);
        boolean replacesHosts = random.happens(REPLACES_HOSTS_PER_MILLE);
        for (SimulatedHost host : all) {
            host.configure(options -> options.zone("zone" + all.indexOf(host) % zones));
            if (replacesHosts) {
                host.configure(options -> options.replaceAfter(Duration.ofSeconds(1)));
            }
            if (peers.contains(host.address())) {
                host.setPeers(peers);
            } else if (!peers.isEmpty()) {
                host.configure(options -> options.join(peers.get(0)));
            }
        }
    }

    /** Chooses the hosts whose addresses the next caller is given. */
    private List<SimulatedHost> chooseContacts(List<String> peers) {
        boolean mayHaveToFormFleet = peers.isEmpty();
        boolean isFirstCaller = callers.isEmpty();
        if (mayHaveToFormFleet || isFirstCaller) {
            return hosts.all();
        }
        SimulatedHost contact = random.oneOf(hosts.all());
        return List.of(contact);
    }

    /** Makes random calls for some time. */
    public void callFor(long nanos) {
        endNanos = hosts.world().nowNanos() + nanos;
        long maxDelayNanos = random.skewed(2 * SECOND, 6 * SECOND);
        callRepeatedly(maxDelayNanos);
    }

    private void callRepeatedly(long maxDelayNanos) {
        if (hosts.world().nowNanos() >= endNanos) {
            return;
        }
        boolean callsAgain;
        do {
            callAtRandom();
            callsAgain = random.happens(ANOTHER_CALL_PER_MILLE);
        } while (callsAgain);
        long delayNanos = random.nextLong(maxDelayNanos);
        hosts.world().time().schedule(delayNanos, () -> callRepeatedly(maxDelayNanos));
    }

    private void callAtRandom() {
        String name = random.oneOf(names);
        SimulatedHost host = random.oneOf(hosts.all());
        int choice = random.nextInt(10);
        switch (choice) {
            case 0 -> create(name);
            case 1, 2 -> ensureAll();
            case 3 -> recreate(name);
            case 4, 5 -> drainAndRefill(host);
            case 6 -> undrainAll();
            case 7 -> rebalance();
            case 8 -> cancelRunningOperation();
            default -> call("lists the groups", FleetCaller::list);
        }
    }

    private void cancelRunningOperation() {
        Optional<OperationRecord> running = hosts.fleets().state().running().findFirst();
        running.ifPresent(operation -> commit(new Command.Cancel(operation.token())));
    }

    /** Creates those of the run's groups that are missing. */
    private CompletableFuture<?> ensureAll() {
        return run(Goal.creation(Goal.Kind.ENSURE, names, replicas()));
    }

    private int replicas() {
        return Math.min(Placement.REPLICAS, hosts.all().size());
    }

    void ensure(String name, int replicas) {
        run(Goal.creation(Goal.Kind.ENSURE, List.of(name), replicas));
    }

    /** Deletes a group, and then lets two creations race for its name. */
    void recreate(String name) {
        run(Goal.deletion(List.of(name))).thenRun(() -> {
            create(name);
            create(name);
        });
    }

    /** Creates a group, either through a host's own API or through a remote caller. */
    private void create(String name) {
        SimulatedHost host = random.oneOf(hosts.all());
        boolean prefersHost = random.happens(START_ON_HOST_PER_MILLE);
        if (prefersHost && host.isResumed() && host.runtime().fleet().isPresent()) {
            onCall.accept(host.machine(), "is asked to START " + name);
            CompletableFuture<?> started = host.runtime().start(name);
            checkOutcome("starts " + name, started);
            return;
        }
        boolean mustBeNew = random.nextBoolean();
        Goal.Kind kind = mustBeNew ? Goal.Kind.CREATE : Goal.Kind.ENSURE;
        int replicaCount = chooseReplicaCount();
        run(Goal.creation(kind, List.of(name), replicaCount));
    }

    private int chooseReplicaCount() {
        boolean hasRandomSize = random.happens(RANDOM_SIZE_PER_MILLE);
        if (hasRandomSize) {
            return random.nextInt(replicas()) + 1;
        }
        return replicas();
    }

    /** Moves all replicas off a host, makes the host eligible again, and rebalances. */
    void drainAndRefill(SimulatedHost host) {
        int parallelism = random.nextInt(1, MAX_PARALLEL_MOVES + 1);
        run(Goal.moves(Goal.Kind.DRAIN, List.of(host.address()), parallelism))
                .thenCompose(done -> commit(new Command.Undrain(host.address())))
                .thenCompose(done -> rebalance());
    }

    private CompletableFuture<?> undrainAll() {
        List<HostRecord> drained = hosts.fleets().state().hosts().values().stream()
                .filter(HostRecord::isDrained)
                .toList();
        return Async.inOrder(drained, host -> commit(new Command.Undrain(host.address())));
    }

    private CompletableFuture<?> rebalance() {
        int parallelism = random.nextInt(1, MAX_PARALLEL_MOVES + 1);
        return run(Goal.moves(Goal.Kind.REBALANCE, List.of(), parallelism));
    }

    /** Unless a call is in flight, creates the missing groups and clears what failed and cancelled operations have left. */
    public void repair() {
        if (isIdle() && hosts.world().nowNanos() >= nextRepairNanos) {
            undrainAll()
                    .thenCompose(done -> ensureAll())
                    .thenCompose(done -> rebalance())
                    .thenRun(() -> nextRepairNanos = hosts.world().nowNanos() + REPAIR_INTERVAL_NANOS);
        }
    }

    /** Returns whether every call and every operation has ended. */
    public boolean isIdle() {
        return callsInFlight == 0 && hosts.fleets().state().running().findAny().isEmpty();
    }

    public String describe() {
        return callsInFlight + " calls and the operations "
                + hosts.fleets().state().running().map(OperationRecord::summary).toList()
                + " are in flight; last problem: " + lastProblem;
    }

    private CompletableFuture<?> run(Goal goal) {
        String what = "submits " + goal.kind() + " of " + (goal.movesReplicas() ? goal.hosts() : goal.names());
        return call(what, caller -> caller.run(goal).thenAccept(this::rememberProblem));
    }

    private void rememberProblem(Progress end) {
        if (!end.message().isEmpty() || !end.warnings().isEmpty()) {
            lastProblem = end.message() + String.join(" ", end.warnings());
        }
    }

    private CompletableFuture<?> commit(Command.OfClient command) {
        return call("commits " + command, caller -> caller.commit(command));
    }

    /** Makes a call through a random caller, or drops the call if too many are in flight. */
    private CompletableFuture<?> call(String what, Function<FleetCaller, CompletableFuture<?>> action) {
        if (callsInFlight == MAX_CALLS_IN_FLIGHT) {
            return completedFuture(false);
        }
        FleetCaller caller = random.oneOf(callers);
        onCall.accept(caller.machine(), what);
        callsInFlight++;
        CompletableFuture<?> outcome = action.apply(caller);
        return checkOutcome(what, outcome).thenRun(() -> callsInFlight--);
    }

    /** Checks the type of a call's failure. The returned future succeeds when the call has ended, even in failure. */
    private CompletableFuture<?> checkOutcome(String what, CompletableFuture<?> call) {
        return call.handle((done, failure) -> {
            if (failure != null) {
                RuntimeException cause = Failures.unchecked(failure);
                lastProblem = cause.toString();
                boolean isUntyped = !(cause instanceof RaftException) || cause instanceof QueryFailedException;
                if (isUntyped) {
                    hosts.violated(new Violation("TypedErrors", "a caller that " + what + " got " + cause, cause));
                }
            }
            return true;
        });
    }
}
