package dev.pando.testkit.workload;

import dev.pando.Appended;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.oracle.CommittedWrite;
import dev.pando.testkit.oracle.History;
import dev.pando.testkit.oracle.Linearizability;
import dev.pando.testkit.oracle.LogOrder;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.oracle.Result;
import dev.pando.testkit.oracle.Verdict;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Concurrent clients that read and write keys and record the results in a {@link History}. Some call any running member
 * directly. Others are remote clients that keep a session and fail over to another member. The workload is closed-loop:
 * each client has a limited number of pending operations.
 */
public final class Clients implements Load {
    private static final long TIMEOUT_NANOS = 4_000_000_000L;
    private static final long NOTIFY_CHECK_NANOS = 500_000_000;

    private final World world;
    private final Cluster cluster;
    private final Plan.Workload plan;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;
    private final History history = new History();

    private final Store store;
    private final Mistakes mistakes;

    /** The client number that the history uses for the session of each machine's member. */
    private final Map<SimulatedMachine, Integer> sessions = new LinkedHashMap<>();

    private final List<Remote> remotes = new ArrayList<>();

    private int names;
    private long lastValue;
    private int operationsLeft;
    private boolean isStopped;

    /** The size of the next write; 0 for a random, small one. */
    private int nextWriteBytes;

    /** The number of pending operations, by the machine of the member or client that received them. */
    private final Map<SimulatedMachine, int[]> open = new LinkedHashMap<>();

    public Clients(
            World world,
            Cluster cluster,
            Plan.Workload plan,
            int maxOperations,
            LongUnaryOperator termAt,
            Mistakes mistakes,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.plan = plan;
        this.operationsLeft = maxOperations;
        this.mistakes = mistakes;
        this.reached = reached;
        this.onViolation = onViolation;
        this.store = plan.hasMachines()
                ? new StateMachineStore(world, plan, termAt, onViolation)
                : new RawLogStore(world, plan, reached);
    }

    @Override
    public long completed() {
        return history.completedCalls();
    }

    @Override
    public void verify(List<LogEntry> committed) {
        mistakes.verify();
        verify(store.writes(committed), history);
    }

    /** Throws a violation unless the history is linearizable and agrees with the committed writes. */
    public static void verify(List<CommittedWrite> writes, History history) {
        raise(LogOrder.check(writes, history));
        Verdict verdict = Linearizability.check(history);
        raise(verdict.violation());
        if (verdict.answer() == Verdict.Answer.UNDECIDED) {
            throw new Violation(
                    Linearizability.NAME,
                    "undecided for " + verdict.undecided() + " after " + verdict.visited() + " configurations");
        }
    }

    private static void raise(@Nullable Violation violation) {
        if (violation != null) {
            throw violation;
        }
    }

    @Override
    public int open() {
        return open.values().stream().mapToInt(count -> count[0]).sum() + mistakes.open();
    }

    // Applications on the members' machines

    @Override
    public void memberStarted(SimulatedMachine machine, LocalMember member, Executor executor) {
        store.started(machine, member, executor);
        mistakes.memberStarted(machine, member);
        sessions.put(machine, names++);
    }

    @Override
    public void memberEnded(SimulatedMachine machine) {
        store.ended(machine);
        sessions.remove(machine);
        open.remove(machine);
    }

    @Override
    public void memberStopped(SimulatedMachine machine) {
        store.ended(machine);
        sessions.remove(machine);
        checkCallersNotified(machine, machine.processes(), 0);
    }

    /** Checks that no caller still waits for a stopped member once its CPU has been running for two checks in a row. */
    private void checkCallersNotified(SimulatedMachine machine, int process, int looks) {
        world.time().schedule(NOTIFY_CHECK_NANOS, () -> {
            int[] count = open.get(machine);
            if (machine.processes() != process || !machine.isUp() || count == null) {
                return;
            }
            if (machine.isStalled() || looks < 1) {
                checkCallersNotified(machine, process, machine.isStalled() ? 0 : looks + 1);
            } else if (count[0] > 0) {
                onViolation.accept(new Violation(
                        "CallersHear",
                        count[0] + " callers are still waiting for the member on " + machine + ", which has stopped"));
            }
        });
    }

    @Override
    public boolean isAt(SimulatedMachine machine, long index) {
        return store.isAt(machine, index);
    }

    @Override
    public void checkIsSame(SimulatedMachine machine, List<LogEntry> committed) {
        store.checkIsSame(machine, committed);
        mistakes.checkIsSame(machine);
    }

    // Clients

    @Override
    public void begin(List<String> addresses) {
        for (int i = 0; i < plan.memberClients(); i++) {
            new OnMembers(world.newRandom("client " + i)).begin();
        }
        if (plan.remoteClients() > 0) {
            cluster.quorumGuard().keepOneOfThese();
        }
        for (int i = 0; i < plan.remoteClients(); i++) {
            SeededRandom random = world.newRandom("remote client " + i);
            SimulatedMachine machine = world.clientMachine(onViolation);
            machine.startClient((loop, transport) -> {
                ThreadlessClient client =
                        new ThreadlessClient(loop, transport, random.split(), addresses, plan.sessionTtlMs());
                Remote remote = new Remote(random, machine, client);
                remotes.add(remote);
                mistakes.clientStarted(machine, client);
                remote.begin();
            });
        }
    }

    @Override
    public void enlargeNextWrite(int bytes) {
        nextWriteBytes = bytes;
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public List<CompletableFuture<?>> probes(List<SimulatedMachine> machines) {
        List<CompletableFuture<?>> probes = new ArrayList<>();
        for (SimulatedMachine machine : machines) {
            skipRefusedValues();
            probes.add(write(0, Payload.MIN_BYTES, machine));
            probes.add(read(0, machine));
        }
        remotes.forEach(remote -> probes.add(remote.probe()));
        return probes;
    }

    /** A client that alternates between waiting and starting an operation. */
    private abstract class Client {
        final SeededRandom random;

        /** The number of this client's operations that are pending and have not timed out. */
        private int mine;

        Client(SeededRandom random) {
            this.random = random;
        }

        void begin() {
            world.time().schedule(random.nextLong(2 * plan.thinkNanos()) + 1, this::act);
        }

        private void act() {
            if (isStopped) {
                return;
            }
            if (mine < plan.depth() && operationsLeft > 0 && !mistakes.isIdle()) {
                operationsLeft--;
                operate();
            }
            begin();
        }

        private void operate() {
            CompletableFuture<?> operation = operation();
            mine++;
            boolean[] isOver = {false};
            Runnable over = () -> {
                mine -= isOver[0] ? 0 : 1;
                isOver[0] = true;
            };
            operation.whenComplete((done, failure) -> over.run());
            world.time().schedule(TIMEOUT_NANOS, over);
        }

        abstract CompletableFuture<?> operation();

        int key() {
            return random.nextInt(plan.keys());
        }

        int payloadBytes() {
            int usual = (int) random.skewed(Payload.MIN_BYTES, plan.maxPayloadBytes() + Payload.MIN_BYTES);
            int bytes = Math.max(usual, nextWriteBytes);
            nextWriteBytes = 0;
            return bytes;
        }
    }

    /** A client that calls a random running member directly. */
    private final class OnMembers extends Client {
        OnMembers(SeededRandom random) {
            super(random);
        }

        @Override
        CompletableFuture<?> operation() {
            List<SimulatedMachine> usable = FullMembers.among(cluster.staying());
            if (usable.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            SimulatedMachine machine = random.oneOf(usable);
            return random.nextInt(100) < plan.readPercent()
                    ? read(key(), machine)
                    : write(key(), payloadBytes(), machine);
        }
    }

    /** A remote client on its own machine. */
    private final class Remote extends Client {
        private final SimulatedMachine machine;
        private final ThreadlessClient client;
        private final int name = names++;

        Remote(SeededRandom random, SimulatedMachine machine, ThreadlessClient client) {
            super(random);
            this.machine = machine;
            this.client = client;
        }

        @Override
        CompletableFuture<?> operation() {
            return store.areReadRemotely() && random.nextInt(100) < plan.readPercent() ? read() : write();
        }

        private CompletableFuture<?> write() {
            Payload payload = new Payload(key(), ++lastValue);
            long call = invoke(name, new Operation.Write(Payload.name(payload.key()), payload.value()));
            return recordWrite(machine, call, store.write(client, payload.encode(payloadBytes())));
        }

        private CompletableFuture<?> read() {
            int key = key();
            long call = invoke(name, new Operation.Read(Payload.name(key)));
            return found(machine, call, store.read(client, key));
        }

        /**
         * Writes once, and retries once after an unknown outcome, since the session may have expired during a fault.
         */
        CompletableFuture<?> probe() {
            skipRefusedValues();
            return write().handle((done, failure) -> failure)
                    .thenCompose(
                            failure -> failure != null && checkFailure(failure).mayHaveTakenEffect()
                                    ? writeAgain()
                                    : failure != null
                                            ? CompletableFuture.failedFuture(failure)
                                            : CompletableFuture.completedFuture(null));
        }

        private CompletableFuture<?> writeAgain() {
            skipRefusedValues();
            return write();
        }
    }

    /** Skips values that the state machine would reject or fail on. */
    private void skipRefusedValues() {
        while (KeyValueMachine.isRefused(new Payload(0, lastValue + 1))
                || KeyValueMachine.isPoison(new Payload(0, lastValue + 1))) {
            lastValue++;
        }
    }

    private CompletableFuture<Appended> write(int key, int bytes, SimulatedMachine machine) {
        LocalMember member = machine.runningMember();
        Payload payload = new Payload(key, ++lastValue);
        long call = invoke(sessions.getOrDefault(machine, -1), new Operation.Write(Payload.name(key), payload.value()));
        CompletableFuture<Appended> write = store.write(member, payload.encode(bytes));
        cluster.closes().watch(machine, write);
        return recordWrite(machine, call, write);
    }

    private CompletableFuture<?> read(int key, SimulatedMachine machine) {
        LocalMember member = machine.runningMember();
        long call = invoke(sessions.getOrDefault(machine, -1), new Operation.Read(Payload.name(key)));
        return found(machine, call, store.read(machine, member, key));
    }

    private CompletableFuture<?> found(SimulatedMachine machine, long call, CompletableFuture<Long> found) {
        int[] count = opened(machine);
        CompletableFuture<Void> read =
                found.thenAccept(value -> history.completed(call, world.nowNanos(), new Result.Found(value)));
        read.whenComplete((done, failure) -> {
            count[0]--;
            if (failure != null) {
                checkFailure(failure);
                mistakes.checkFailure(machine, failure);
                history.failed(call);
            }
        });
        return read;
    }

    private long invoke(int client, Operation operation) {
        return history.invoke(client, operation, world.nowNanos());
    }

    private int[] opened(SimulatedMachine machine) {
        int[] count = open.computeIfAbsent(machine, m -> new int[1]);
        count[0]++;
        return count;
    }

    private CompletableFuture<Appended> recordWrite(
            SimulatedMachine machine, long call, CompletableFuture<Appended> append) {
        int[] count = opened(machine);
        SimulatedMachine leader = cluster.leader();
        append.whenComplete((where, failure) -> {
            count[0]--;
            if (failure != null) {
                mistakes.checkFailure(machine, failure);
            }
            if (failure == null && where == null) {
                onViolation.accept(new Violation("TypedErrors", "an append succeeded without returning its position"));
            } else if (failure == null) {
                SimulatedMachine now = cluster.leader();
                reached.reachedIf(leader != null && now != null && leader != now, Situation.ANSWERED_BY_ANOTHER_LEADER);
                history.completed(call, world.nowNanos(), new Result.Written(where.index(), where.term()));
            } else if (checkFailure(failure).mayHaveTakenEffect()) {
                history.unknown(call);
                reached.reached(Situation.OUTCOME_UNKNOWN);
            } else {
                history.failed(call);
            }
        });
        return append;
    }

    /** Checks that a caller's failure is a typed exception that says whether the call may have taken effect. */
    private RaftException checkFailure(Throwable failure) {
        Throwable cause = HealthyOperations.causeOf(failure);
        if (cause instanceof RaftException known) {
            return known;
        }
        if (!(cause instanceof CancellationException)) {
            onViolation.accept(new Violation("TypedErrors", "a caller got the untyped exception " + cause, cause));
        }
        return new OutcomeUnknownException("Not a RaftException: " + cause);
    }
}
