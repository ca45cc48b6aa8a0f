package dev.pando.testkit.workload;

import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyCalls.Caller;
import dev.pando.testkit.workload.TallyMachine.Action;
import dev.pando.testkit.workload.TallyMachine.Command;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the mistakes of an application that uses state machines, through the members and clients of the key-value
 * workload. After the faults have healed, it repeats them where no fault can excuse a failure.
 */
public final class Mistakes {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long STEP_NANOS = 60 * SECOND;

    /** The longest delay of a deadline. */
    private static final long MAX_DELAY_NANOS = 5 * SECOND;

    /** How late a deadline may fire in a healthy cluster. Allows for one leadership transfer. */
    private static final long LATENESS_NANOS = 2 * SECOND;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;
    private final boolean hasMachines;
    private final ExpectedTallies expected;
    private final HealthyOperations healthy;
    private final MachineOperator operator;
    private final HealthRules rules;
    private final TallyCalls calls;
    private final List<Caller> clients = new ArrayList<>();
    private long idleUntilNanos;

    /** The number of final state queries that have not completed. */
    private int unanswered;

    /** Advances virtual time. */
    public interface Waiter {
        /** Waits until the condition holds, and throws a liveness violation after the timeout. */
        void await(BooleanSupplier condition, long withinNanos, String what);
    }

    public Mistakes(
            World world,
            Cluster cluster,
            ClusterHistory history,
            Plan plan,
            LocalDefects defects,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.reached = reached;
        this.onViolation = onViolation;
        this.hasMachines = plan.workload().hasMachines();
        this.expected = new ExpectedTallies(reached);
        this.healthy = new HealthyOperations(cluster, history, plan, defects, onViolation);
        this.rules = new HealthRules(world, cluster, history, defects, reached, onViolation);
        this.operator = new MachineOperator(world, history, healthy, rules, defects, reached, onViolation);
        this.calls = new TallyCalls(expected, healthy, reached, onViolation);
        if (hasMachines) {
            history.add(expected);
            history.add(rules);
        }
    }

    // Calls from the key-value workload

    void memberStarted(SimulatedMachine host, LocalMember member) {
        if (hasMachines) {
            operator.watch(host, member);
        }
    }

    void clientStarted(SimulatedMachine host, ThreadlessClient client) {
        clients.add(new Caller(host, null, client));
    }

    /** Checks the failure of a key-value operation. */
    void checkFailure(SimulatedMachine host, Throwable failure) {
        if (hasMachines) {
            healthy.checkFailure(host, KeyValueMachine.TYPE, failure);
        }
    }

    /** Returns whether the workload must start no operations. */
    boolean isIdle() {
        return world.nowNanos() < idleUntilNanos;
    }

    int open() {
        return calls.open();
    }

    // Mistakes. Each returns the host of the caller that made it, or null if there is no caller.

    /** Pipelines bad commands with sound ones. */
    public @Nullable SimulatedMachine sendBadCommands(SeededRandom random) {
        return withCaller(random, caller -> calls.sendBadCommands(caller, random));
    }

    /** Halts a state machine, and uses it and the healthy one until the operator reacts. */
    public @Nullable SimulatedMachine sendPoison(SeededRandom random, long ignoredNanos) {
        boolean isRetirable = random.nextBoolean() && !expected.isRetired(TallyMachine.RETIRABLE);
        MachineType<Command, Long> type = isRetirable ? TallyMachine.RETIRABLE : TallyMachine.FRAGILE;
        return withCaller(random, caller -> {
            operator.ignore(type.name(), ignoredNanos);
            if (isRetirable && random.nextBoolean()) {
                operator.retireAtNextHalt();
            }
            calls.count(caller, type);
            calls.count(caller, TallyMachine.HEALTHY);
            calls.submit(caller, type, Action.POISON, 0);
            calls.count(caller, TallyMachine.HEALTHY);
            calls.count(caller, type);
            calls.read(caller);
        });
    }

    /** Sets a deadline, and stops the workload until shortly after it is due. */
    public @Nullable SimulatedMachine idleWithDeadline(SeededRandom random, long delayNanos) {
        long nanos = Math.min(delayNanos, MAX_DELAY_NANOS);
        return withCaller(random, caller -> {
            calls.submit(caller, TallyMachine.HEALTHY, Action.SET_DEADLINE, nanos / MILLI);
            idleUntilNanos = Math.max(idleUntilNanos, world.nowNanos() + nanos + 200 * MILLI);
        });
    }

    /** Uses the healthy state machine, so that later snapshots include it. */
    public @Nullable SimulatedMachine useHealthyMachine(SeededRandom random) {
        return withCaller(random, caller -> calls.count(caller, TallyMachine.HEALTHY));
    }

    private @Nullable SimulatedMachine withCaller(SeededRandom random, Consumer<Caller> action) {
        List<Caller> callers = random.nextBoolean() && !clients.isEmpty() ? clients : members();
        if (!hasMachines || callers.isEmpty()) {
            return null;
        }
        Caller caller = random.oneOf(callers);
        action.accept(caller);
        return caller.host();
    }

    private List<Caller> members() {
        return FullMembers.among(cluster.staying()).stream()
                .map(host -> new Caller(host, host.member(), null))
                .toList();
    }

    private List<Caller> callers() {
        return Stream.concat(members().stream(), clients.stream()).toList();
    }

    // Checks after healing

    /**
     * Repeats the kinds of mistake that the run has made, in the healed and settled cluster. The cluster must settle
     * again afterwards.
     */
    public void repeatAfterHealing(Set<FaultKind> injected, Waiter waiter) {
        if (!hasMachines) {
            return;
        }
        calls.beStrict();
        if (injected.contains(FaultKind.IDLE_DEADLINE)) {
            awaitDeadlines(waiter, MAX_DELAY_NANOS);
            calls.submit(members().get(0), TallyMachine.HEALTHY, Action.SET_DEADLINE, SECOND / MILLI);
            awaitCalls(waiter, "a deadline to be set");
            awaitDeadlines(waiter, SECOND);
        }
        checkThatIdleWritesNothing(waiter);
        if (injected.contains(FaultKind.BAD_COMMAND)) {
            SeededRandom random = world.newRandom("last bad commands");
            callers().forEach(caller -> calls.sendBadCommands(caller, random));
            awaitCalls(waiter, "bad commands and their neighbours to complete");
        }
        if (injected.contains(FaultKind.POISON_COMMAND)) {
            serveBesideHalt(waiter);
        }
    }

    /** Repeats a defect of one member on the leader of the settled cluster, which must then settle again. */
    public void repeatDefect(Set<FaultKind> injected, Waiter waiter) {
        Stream.of(FaultKind.DIVERGENCE, FaultKind.LOCAL_HALT)
                .filter(injected::contains)
                .findFirst()
                .ifPresent(kind -> rules.checkLeaderIsReplaced(kind, waiter));
    }

    private void awaitCalls(Waiter waiter, String what) {
        waiter.await(() -> calls.open() == 0, STEP_NANOS, what + " after the faults were healed");
    }

    private void awaitDeadlines(Waiter waiter, long delayNanos) {
        waiter.await(
                () -> !expected.hasDeadline(),
                delayNanos + LATENESS_NANOS,
                "the deadlines to fire in a healthy cluster");
    }

    /** Session renewals, the first entry of a term and catalog changes have other causes than time. */
    private void checkThatIdleWritesNothing(Waiter waiter) {
        pass(waiter, SECOND / 2); // the leader's state machines learn that the last deadline has fired
        int from = (int) history.committedIndex();
        pass(waiter, SECOND);
        List<LogEntry> log = history.committed();
        for (int i = from; i < log.size(); i++) {
            LogEntry entry = log.get(i);
            if (entry.kind() == EntryKind.NOOP
                    && entry.session() == 0
                    && entry.payload().length == 0
                    && entry.term() == log.get(i - 1).term()) {
                throw new Violation(
                        "IdleWritesNothing", "an idle cluster without a deadline appended entry " + entry.index());
            }
        }
    }

    private void pass(Waiter waiter, long nanos) {
        long end = world.nowNanos() + nanos;
        waiter.await(() -> world.nowNanos() >= end, STEP_NANOS, "time to pass");
    }

    private void serveBesideHalt(Waiter waiter) {
        operator.ignore(TallyMachine.FRAGILE.name(), 3 * STEP_NANOS);
        calls.submit(members().get(0), TallyMachine.FRAGILE, Action.POISON, 0);
        waiter.await(
                () -> members().stream()
                        .noneMatch(caller -> MachineOperator.haltedOn(Objects.requireNonNull(caller.member()))
                                .isEmpty()),
                STEP_NANOS,
                "a poison command to halt its state machine on all members");
        for (Caller caller : callers()) {
            calls.count(caller, TallyMachine.FRAGILE);
            calls.count(caller, TallyMachine.HEALTHY);
            calls.read(caller);
        }
        awaitCalls(waiter, "operations to complete beside a halted state machine");
        reached.reached(Situation.SERVED_BESIDE_HALT);
        operator.stopIgnoring();
    }

    /** Starts comparing a member's tallies with the committed log. {@link #verify} checks that all have answered. */
    void checkIsSame(SimulatedMachine host) {
        LocalMember member = host.member();
        if (!hasMachines || member == null) {
            return;
        }
        for (MachineType<Command, Long> type : TallyMachine.USED) {
            unanswered++;
            CompletableFuture<?> unused = member.machine(type)
                    .readAsync(Command.QUERY, Consistency.LOCAL)
                    .whenComplete((digest, failure) -> {
                        unanswered--;
                        checkState(host, type, failure == null ? digest : HealthyOperations.causeOf(failure));
                    });
        }
    }

    private void checkState(SimulatedMachine host, MachineType<?, ?> type, Object found) {
        boolean isRetired = expected.isRetired(type);
        if (isRetired ? !(found instanceof NotDoneException) : !found.equals(expected.digest(type))) {
            onViolation.accept(new Violation(
                    "SameState",
                    type + " on " + host + " returned " + found + ", but "
                            + (isRetired ? "it is retired" : "the committed log gives " + expected.digest(type))));
        }
    }

    void verify() {
        if (unanswered > 0) {
            throw new Violation("SameState", unanswered + " state machines did not return their state");
        }
        calls.verify();
    }
}
