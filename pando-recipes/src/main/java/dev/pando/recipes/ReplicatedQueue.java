package dev.pando.recipes;

import static dev.pando.recipes.Arguments.required;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A replicated first-in, first-out work queue. A consumer takes an item for a lease. If it neither marks the item as
 * done nor renews the lease, the item returns to its original position for another consumer. Each item is therefore
 * processed at least once, and by two consumers at once if one outlasts its lease. {@link QueueItem#token} tells them
 * apart, like the fencing token of a {@link ReplicatedLock}.
 *
 * <p>Items must fit into {@link RaftOptions#maxEntryBytes}, with a few bytes to spare, and are copied on the way in and
 * out. Leases are at least 1 ms, in replicated time. See {@link dev.pando.recipes} for exceptions. This class is
 * thread-safe.
 */
public final class ReplicatedQueue {
    private final Machine<QueueCommand, QueueCommand.Result> machine;

    ReplicatedQueue(Machine<QueueCommand, QueueCommand.Result> machine) {
        this.machine = machine;
    }

    static MachineType<QueueCommand, QueueCommand.Result> type(String name) {
        return new MachineType<>(required(name, "name"), QueueCommand.CODEC, QueueCommand.Result.CODEC, "pando/queue");
    }

    /**
     * Returns options that register a queue.
     *
     * @param name the state machine name, which must be unique in the cluster and must never change
     */
    public static RaftOptions register(RaftOptions options, String name) {
        return required(options, "options").machine(type(name), QueueMachine::new);
    }

    /**
     * Returns the queue with that name, accessed through a member.
     *
     * @throws IllegalArgumentException if the name was not registered
     */
    public static ReplicatedQueue of(Member member, String name) {
        return new ReplicatedQueue(required(member, "member").machine(type(name)));
    }

    /** Returns the queue with that name, accessed through a client. See {@link PandoClient#machine}. */
    public static ReplicatedQueue of(PandoClient client, String name) {
        return new ReplicatedQueue(required(client, "client").machine(type(name)));
    }

    /** Adds an item at the tail and returns its id. Do not retry after an unknown outcome: it may be added twice. */
    public long offer(byte[] item) {
        return machine.submit(new QueueCommand.Offer(required(item, "item"))).number();
    }

    /** Asynchronous form of {@link #offer}. */
    public CompletableFuture<Long> offerAsync(byte[] item) {
        return Calls.map(
                machine.submitAsync(new QueueCommand.Offer(required(item, "item"))), QueueCommand.Result::number);
    }

    /**
     * Takes the first item that is not leased, or returns empty without waiting if there is none. An item taken by a
     * call with an unknown outcome returns to the queue when its lease ends.
     */
    public Optional<QueueItem> take(long leaseMs) {
        return item(machine.submit(new QueueCommand.Take(Deadlines.duration(leaseMs))));
    }

    /** Asynchronous form of {@link #take}. */
    public CompletableFuture<Optional<QueueItem>> takeAsync(long leaseMs) {
        return Calls.map(
                machine.submitAsync(new QueueCommand.Take(Deadlines.duration(leaseMs))), ReplicatedQueue::item);
    }

    /**
     * Sets the lease to end {@code leaseMs} from now, which may extend or shorten it.
     *
     * @return false if the item is no longer held under that token; stop working on it
     */
    public boolean renew(long token, long leaseMs) {
        return machine.submit(new QueueCommand.Renew(token, Deadlines.duration(leaseMs)))
                .done();
    }

    /** Asynchronous form of {@link #renew}. */
    public CompletableFuture<Boolean> renewAsync(long token, long leaseMs) {
        return Calls.map(
                machine.submitAsync(new QueueCommand.Renew(token, Deadlines.duration(leaseMs))),
                QueueCommand.Result::done);
    }

    /**
     * Marks an item as done and removes it permanently.
     *
     * @return false if the item was no longer held under that token: another consumer has taken it or will, or it is
     *     already done
     */
    public boolean done(long token) {
        return Calls.release(machine, new QueueCommand.Done(token)).done();
    }

    /** Asynchronous form of {@link #done}. */
    public CompletableFuture<Boolean> doneAsync(long token) {
        return Calls.map(machine.submitAsync(new QueueCommand.Done(token)), QueueCommand.Result::done);
    }

    /**
     * Returns an item to its original position before its lease ends.
     *
     * @return false if the item was no longer held under that token
     */
    public boolean giveBack(long token) {
        return Calls.release(machine, new QueueCommand.GiveBack(token)).done();
    }

    /** Asynchronous form of {@link #giveBack}. */
    public CompletableFuture<Boolean> giveBackAsync(long token) {
        return Calls.map(machine.submitAsync(new QueueCommand.GiveBack(token)), QueueCommand.Result::done);
    }

    /** Returns the number of items that are not done, including leased ones. */
    public long size() {
        return size(Consistency.LINEARIZABLE);
    }

    public long size(Consistency consistency) {
        return machine.read(new QueueCommand.Size(), required(consistency, "consistency"))
                .number();
    }

    /** Asynchronous form of {@link #size(Consistency)}, with no timeout. */
    public CompletableFuture<Long> sizeAsync(Consistency consistency) {
        return Calls.map(
                machine.readAsync(new QueueCommand.Size(), required(consistency, "consistency")),
                QueueCommand.Result::number);
    }

    private static Optional<QueueItem> item(QueueCommand.Result result) {
        return Optional.ofNullable(result.item());
    }
}
