package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.Snapshot;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.CoreOptions;
import dev.pando.recipes.thread.LeaseTimer;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import dev.pando.testsupport.Sweep;
import dev.pando.transport.testing.MemoryOptions;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Three members in virtual time that compact their logs often. One member at a time may crash while operations are
 * submitted through all of them.
 */
final class ThreeMembers<C, R> implements SimulatedMachine.Owner {
    private static final int WITHIN_MS = 120_000;

    private final World world;
    private final SeededRandom random;
    private final MachineType<C, R> type;

    /** The hosts of the members. The world also has those of clients. */
    private final List<SimulatedMachine> machines = new ArrayList<>();

    /** Each member's current state machine. */
    private final Map<SimulatedMachine, StateMachine<C, R>> states = new HashMap<>();

    private int crashes;

    private SimulatedMachine lastClient;
    private ThreadlessClient lastStarted;

    /** @param factory creates the state machine for member 0, 1 or 2 */
    ThreeMembers(long seed, MachineType<C, R> type, Function<Integer, StateMachine<C, R>> factory) {
        this.type = type;
        world = new World(
                seed,
                Raft.options().segmentBytes(8 << 10).compaction(CompactionPolicy.bySize(8 << 10)),
                CoreOptions.DEFAULT,
                MemoryOptions.defaults());
        random = world.newRandom("test");
        for (int i = 0; i < 3; i++) {
            SimulatedMachine machine = world.machine(this);
            machines.add(machine);
            Supplier<StateMachine<C, R>> ours = () -> {
                StateMachine<C, R> made = factory.apply(machine.number());
                states.put(machine, made);
                return made;
            };
            machine.tune(options -> options.machine(type, ours));
            up(machine, i == 0 ? MemberBootstrap.Intent.START : MemberBootstrap.Intent.JOIN);
        }
    }

    /**
     * A submitted operation.
     *
     * @param key the test's label for the operation
     */
    record Submitted<K, T>(K key, CompletableFuture<T> future) {

        /** Returns the result, or null if the operation failed or has not completed. */
        @Nullable T result() {
            return future.isDone() && !future.isCompletedExceptionally() ? future.join() : null;
        }

        /** Whether the outcome is unknown, because the member crashed or reported it as unknown. */
        boolean isUnknown() {
            if (!future.isDone()) {
                return true;
            }
            try {
                future.join();
                return false;
            } catch (CompletionException e) {
                return !(e.getCause() instanceof RaftException failure) || failure.mayHaveTakenEffect();
            }
        }
    }

    private void up(SimulatedMachine machine, MemberBootstrap.Intent intent) {
        List<String> via =
                intent == MemberBootstrap.Intent.JOIN ? List.of(machines.get(0).address()) : List.of();
        RaftException failure = machine.start(intent, via);
        if (failure != null) {
            throw failure;
        }
        runUntil(machine::isReady, machine + " is ready");
    }

    void runUntil(BooleanSupplier condition, String what) {
        long end = world.nowNanos() + WITHIN_MS * 1_000_000L;
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() > end || !world.time().runNext()) {
                throw new AssertionError("Not within " + WITHIN_MS + " ms of virtual time: " + what);
            }
        }
    }

    /**
     * Submits operations through random running members while members crash and resume, and waits until they settle.
     */
    <K, T> List<Submitted<K, T>> run(
            int operations, BiFunction<Member, SeededRandom, Submitted<K, ? extends T>> submit) {
        List<Submitted<K, T>> all = new ArrayList<>();
        for (int i = 0; i < operations; i++) {
            List<SimulatedMachine> running = running();
            if (running.size() == 3 && random.happens(20)) {
                random.oneOf(running).crash();
                crashes++;
            } else if (running.size() < 3 && random.happens(50)) {
                resume();
            } else {
                Submitted<K, ? extends T> submitted = submit.apply(member(random.oneOf(running)), random);
                Submitted<K, T> one =
                        new Submitted<>(submitted.key(), submitted.future().thenApply(Function.identity()));
                all.add(one);
            }
            world.time().runFor(random.skewed(0, 100) * 1_000_000);
        }
        resume();
        settle();
        return all;
    }

    /** Returns a client on a host of its own, which never crashes. */
    ThreadlessClient startClient() {
        return startClient(0);
    }

    private ThreadlessClient startClient(int firstMember) {
        List<String> via =
                new ArrayList<>(machines.stream().map(SimulatedMachine::address).toList());
        Collections.rotate(via, -firstMember);
        List<ThreadlessClient> started = new ArrayList<>();
        lastClient = world.machine(this);
        lastClient.startClient(
                (loop, transport) -> started.add(new ThreadlessClient(loop, transport, random.split(), via)));
        lastStarted = started.get(0);
        return lastStarted;
    }

    void closeLastClient() {
        lastStarted.close();
    }

    /** Returns the host of the client that was started last. */
    SimulatedMachine lastClient() {
        return lastClient;
    }

    LocalMember member(int number) {
        return member(machines.get(number));
    }

    long nowNanos() {
        return world.nowNanos();
    }

    void after(long delayNanos, Runnable task) {
        world.time().schedule(delayNanos, task);
    }

    void runFor(long ms) {
        world.time().runFor(ms * 1_000_000);
    }

    <T> T await(CompletableFuture<T> future) {
        runUntil(future::isDone, "a call has ended");
        return future.join();
    }

    /** Returns a timer in virtual time. */
    LeaseTimer newTimer() {
        return new LeaseTimer() {
            private boolean hasEnded;

            @Override
            public long nanoTime() {
                return nowNanos();
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                ThreeMembers.this.after(Math.max(0, delayNanos), () -> {
                    if (!hasEnded) {
                        task.run();
                    }
                });
            }

            @Override
            public void end() {
                hasEnded = true;
            }
        };
    }

    /** Returns the handle of a member, or of a new client that tries that member first and cannot block. */
    @SuppressWarnings("unchecked") // the proxy is only given commands of the type
    Machine<C, R> handle(Route route, int number) {
        if (route == Route.MEMBER) {
            return member(machines.get(number)).machine(type);
        }
        ThreadlessClient client = startClient(number);
        return (Machine<C, R>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Machine.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "withReserve" -> proxy;
                    case "submitAsync" -> client.submit(type, (C) args[0]);
                    case "readAsync" -> client.read(type, (C) args[0], (Consistency) args[1]);
                    case "awaitAsync" -> client.queries(type).awaitAsync((C) args[0], (Duration) args[1]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Returns the highest index in any running member's log. */
    long lastIndex() {
        return running().stream()
                .mapToLong(machine -> member(machine).status().lastIndex())
                .max()
                .orElseThrow();
    }

    void crash(int number) {
        machines.get(number).crash();
    }

    /** Resumes all members, and then crashes the leader. */
    void crashLeader() {
        resume();
        runUntil(() -> machines.stream().anyMatch(machine -> member(machine).isLeader()), "there is a leader");
        machines.stream()
                .filter(machine -> member(machine).isLeader())
                .findFirst()
                .orElseThrow()
                .crash();
        crashes++;
    }

    /** Cuts a member off from the other members. */
    void isolate(int number) {
        SimulatedMachine isolated = machines.get(number);
        machines.stream()
                .filter(other -> other != isolated)
                .forEach(other -> world.network().cutBoth(isolated.host(), other.host()));
    }

    void heal() {
        world.network().healAll();
    }

    private List<SimulatedMachine> running() {
        return machines.stream().filter(machine -> machine.member() != null).toList();
    }

    void resume() {
        for (SimulatedMachine machine : machines) {
            if (machine.member() == null) {
                up(machine, MemberBootstrap.Intent.RESUME);
            }
        }
    }

    static LocalMember member(SimulatedMachine machine) {
        return Objects.requireNonNull(machine.member(), machine + " is down.");
    }

    private long applied(SimulatedMachine machine) {
        MachinesStatus status = member(machine).status().machines().orElseThrow();
        assertThat(status.haltedIndex()).as(status.trouble()).isZero();
        return status.appliedIndex();
    }

    private void settle() {
        world.time().runFor(40_000_000_000L); // longer than any request timeout
        runUntil(
                () -> machines.stream()
                                .mapToLong(machine -> member(machine).status().commitIndex())
                                .max()
                                .orElseThrow()
                        == machines.stream().mapToLong(this::applied).min().orElseThrow(),
                "all members have applied every committed entry");
    }

    /** Asserts that a member has crashed and that all have compacted and converged. Returns one state machine. */
    StateMachine<C, R> sameOnAll() {
        assertThat(crashes).isPositive();
        StateMachine<C, R> first = state(machines.get(0));
        for (SimulatedMachine machine : machines) {
            assertThat(Twins.bytes(state(machine)))
                    .as("%s of %s", type, machine)
                    .isEqualTo(Twins.bytes(first));
            try (Snapshot snapshot = member(machine).log().snapshot().orElseThrow()) {
                assertThat(snapshot.index()).isPositive();
            }
        }
        return first;
    }

    private StateMachine<C, R> state(SimulatedMachine machine) {
        return Objects.requireNonNull(states.get(machine));
    }

    /** Returns the seeds for a test that crashes members at random. */
    static LongStream seeds() {
        return Arrays.stream(Sweep.seeds(3, 1)).mapToLong(seed -> seed + 1L);
    }
}
