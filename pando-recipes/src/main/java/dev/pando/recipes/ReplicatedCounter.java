package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.TimedMachine;
import dev.pando.recipes.counter.CounterCommand;
import dev.pando.recipes.counter.CounterMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A replicated 64-bit counter, initially 0. An addition that would overflow is rejected with
 * {@link dev.pando.CommandRejectedException} and changes nothing. See {@link dev.pando.recipes} for exceptions. This
 * class is thread-safe.
 *
 * @apiNote Application API.
 */
public final class ReplicatedCounter {
    private final Machine<CounterCommand, CounterCommand.Result> machine;

    ReplicatedCounter(Machine<CounterCommand, CounterCommand.Result> machine) {
        this.machine = machine;
    }

    static MachineType<CounterCommand, CounterCommand.Result> type(String name) {
        return new MachineType<>(
                required(name, "name"), CounterCommand.CODEC, CounterCommand.Result.CODEC, "pando/counter");
    }

    /**
     * Returns options that register a counter.
     *
     * @param name the state machine name, which must be unique in the cluster and must never change
     */
    public static RaftOptions register(RaftOptions options, String name) {
        return required(options, "options").machine(type(name), CounterMachine::new);
    }

    /**
     * Returns the counter with that name, accessed through a member.
     *
     * @throws IllegalArgumentException if the name was not registered
     */
    public static ReplicatedCounter of(Member member, String name) {
        return new ReplicatedCounter(required(member, "member").machine(type(name)));
    }

    /** Returns the counter with that name, accessed through a client. See {@link PandoClient#machine}. */
    public static ReplicatedCounter of(PandoClient client, String name) {
        return new ReplicatedCounter(required(client, "client").machine(type(name)));
    }

    /** Returns a handle whose blocking calls use this timeout, like {@link ReplicatedMap#withTimeout}. */
    public ReplicatedCounter withTimeout(Duration timeout) {
        return new ReplicatedCounter(new TimedMachine<>(machine, timeout));
    }

    /** Adds a delta and returns the new value. Do not retry after an unknown outcome: it may be added twice. */
    public long add(long delta) {
        return machine.submit(new CounterCommand.Add(delta)).value();
    }

    /** Asynchronous form of {@link #add}. */
    public CompletableFuture<Long> addAsync(long delta) {
        return Calls.map(machine.submitAsync(new CounterCommand.Add(delta)), CounterCommand.Result::value);
    }

    /** Adds 1 and returns the new value. The value is unique as long as all callers only increment. */
    public long incrementAndGet() {
        return add(1);
    }

    /** Asynchronous form of {@link #incrementAndGet}. */
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAsync(1);
    }

    /**
     * Sets the counter to {@code value} if it currently equals {@code expected}.
     *
     * @return false if the counter had another value, in which case nothing has changed
     */
    public boolean compareAndSet(long expected, long value) {
        return machine.submit(new CounterCommand.CompareAndSet(expected, value)).done();
    }

    /** Asynchronous form of {@link #compareAndSet}. */
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        return Calls.map(
                machine.submitAsync(new CounterCommand.CompareAndSet(expected, value)), CounterCommand.Result::done);
    }

    /** Returns the value, using a linearizable read. */
    public long get() {
        return get(Consistency.LINEARIZABLE);
    }

    public long get(Consistency consistency) {
        return machine.read(new CounterCommand.Read(), required(consistency, "consistency"))
                .value();
    }

    /** Asynchronous form of {@link #get(Consistency)}, with no timeout. */
    public CompletableFuture<Long> getAsync(Consistency consistency) {
        return Calls.map(
                machine.readAsync(new CounterCommand.Read(), required(consistency, "consistency")),
                CounterCommand.Result::value);
    }

    @Override
    public String toString() {
        return "ReplicatedCounter[" + TimedMachine.describe(machine) + "]";
    }
}
