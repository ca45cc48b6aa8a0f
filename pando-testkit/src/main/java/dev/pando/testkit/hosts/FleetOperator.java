package dev.pando.testkit.hosts;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The administrators of a simulated fleet. During faults they act at random and concurrently; afterwards they tidy up. */
public final class FleetOperator {
    private static final long SECOND = 1_000_000_000;
    private static final int CALLERS = 2;
    private static final int MAX_CALLS = 8;

    private final SimulatedHosts hosts;
    private final List<String> names;
    private final BiConsumer<SimulatedMachine, String> onCall;
    private final SeededRandom random;
    private final List<FleetCaller> callers = new ArrayList<>();

    private int calls;
    private long endNanos;
    private long nextRepairNanos;
    private String lastProblem = "none";

    /** Configures hosts that have not started: they get a list of peers, join one that has, or await the first call. */
    public FleetOperator(SimulatedHosts hosts, List<String> names, BiConsumer<SimulatedMachine, String> onCall) {
        this.hosts = hosts;
        this.names = names;
        this.onCall = onCall;
        this.random = hosts.world().newRandom("fleet operator");
        List<SimulatedHost> all = hosts.all();
        List<String> peers = all.stream()
                .limit(random.oneOf(List.of(0, 1, all.size())))
                .map(SimulatedHost::address)
                .toList();
        int zones = random.nextInt(1, 4);
        boolean replacesHosts = random.happens(300);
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
        while (callers.size() < CALLERS) {
            callers.add(
                    new FleetCaller(hosts, peers.isEmpty() || callers.isEmpty() ? all : List.of(random.oneOf(all))));
        }
    }

    /** Makes random calls for some time. */
    public void callFor(long nanos) {
        endNanos = hosts.world().nowNanos() + nanos;
        callRepeatedly(random.skewed(2 * SECOND, 6 * SECOND));
    }

    private void callRepeatedly(long maxDelayNanos) {
        if (hosts.world().nowNanos() < endNanos) {
            do {
                callAtRandom();
            } while (random.happens(300));
            hosts.world().time().schedule(random.nextLong(maxDelayNanos), () -> callRepeatedly(maxDelayNanos));
        }
    }

    private void callAtRandom() {
        String name = random.oneOf(names);
        SimulatedHost host = random.oneOf(hosts.all());
        switch (random.nextInt(10)) {
            case 0 -> create(name);
            case 1, 2 -> run(Goal.creation(Goal.Kind.ENSURE, names, replicas()));
            case 3 -> recreate(name);
            case 4, 5 -> drainAndRefill(host);
            case 6 -> undrainAll();
            case 7 -> rebalance();
            case 8 ->
                hosts.fleets()
                        .state()
                        .running()
                        .findFirst()
                        .ifPresent(operation -> commit(new Command.Cancel(operation.token())));
            default -> call("lists the groups", FleetCaller::list);
        }
    }

    private int replicas() {
        return Math.min(Placement.REPLICAS, hosts.all().size());
    }

    void ensure(String name, int replicas) {
        run(Goal.creation(Goal.Kind.ENSURE, List.of(name), replicas));
    }

    /** Several callers race for the free name. */
    void recreate(String name) {
        run(Goal.deletion(List.of(name))).thenRun(() -> {
            create(name);
            create(name);
        });
    }

    private void create(String name) {
        SimulatedHost host = random.oneOf(hosts.all());
        if (random.happens(300) && host.isResumed() && host.runtime().fleet().isPresent()) {
            onCall.accept(host.machine(), "is asked to START " + name);
            checked("starts " + name, host.runtime().start(name));
        } else {
            run(Goal.creation(
                    random.nextBoolean() ? Goal.Kind.CREATE : Goal.Kind.ENSURE,
                    List.of(name),
                    random.happens(300) ? random.nextInt(replicas()) + 1 : replicas()));
        }
    }

    void drainAndRefill(SimulatedHost host) {
        run(Goal.moves(Goal.Kind.DRAIN, List.of(host.address()), random.nextInt(1, 4)))
                .thenCompose(done -> commit(new Command.Undrain(host.address())))
                .thenCompose(done -> rebalance());
    }

    private CompletableFuture<?> undrainAll() {
        return Async.inOrder(
                hosts.fleets().state().hosts().values().stream()
                        .filter(HostRecord::isDrained)
                        .toList(),
                host -> commit(new Command.Undrain(host.address())));
    }

    private CompletableFuture<?> rebalance() {
        return run(Goal.moves(Goal.Kind.REBALANCE, List.of(), random.nextInt(1, 4)));
    }

    /** Unless a call is in flight, creates the missing groups and clears what failed and cancelled operations have left. */
    public void repair() {
        if (isIdle() && hosts.world().nowNanos() >= nextRepairNanos) {
            undrainAll()
                    .thenCompose(done -> run(Goal.creation(Goal.Kind.ENSURE, names, replicas())))
                    .thenCompose(done -> rebalance())
                    .thenRun(() -> nextRepairNanos = hosts.world().nowNanos() + 2 * SECOND);
        }
    }

    /** Returns whether every call and every operation has ended. */
    public boolean isIdle() {
        return calls == 0 && hosts.fleets().state().running().findAny().isEmpty();
    }

    public String describe() {
        return calls + " calls and the operations "
                + hosts.fleets().state().running().map(OperationRecord::summary).toList()
                + " are in flight; last problem: " + lastProblem;
    }

    private CompletableFuture<?> run(Goal goal) {
        return call(
                "submits " + goal.kind() + " of " + (goal.movesReplicas() ? goal.hosts() : goal.names()),
                caller -> caller.run(goal).thenAccept(end -> {
                    if (!end.message().isEmpty() || !end.warnings().isEmpty()) {
                        lastProblem = end.message() + String.join(" ", end.warnings());
                    }
                }));
    }

    private CompletableFuture<?> commit(Command.OfClient command) {
        return call("commits " + command, caller -> caller.commit(command));
    }

    private CompletableFuture<?> call(String what, Function<FleetCaller, CompletableFuture<?>> action) {
        if (calls == MAX_CALLS) {
            return completedFuture(false);
        }
        FleetCaller caller = random.oneOf(callers);
        onCall.accept(caller.machine(), what);
        calls++;
        return checked(what, action.apply(caller)).thenRun(() -> calls--);
    }

    /** Returns a future that succeeds when the call has ended. */
    private CompletableFuture<?> checked(String what, CompletableFuture<?> call) {
        return call.handle((done, failure) -> {
            if (failure != null) {
                RuntimeException cause = Failures.unchecked(failure);
                lastProblem = cause.toString();
                if (!(cause instanceof RaftException) || cause instanceof QueryFailedException) {
                    hosts.violated(new Violation("TypedErrors", "a caller that " + what + " got " + cause, cause));
                }
            }
            return true;
        });
    }
}
