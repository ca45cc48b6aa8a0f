package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.Arguments;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.call.TimedMachine;
import dev.pando.recipes.thread.DaemonTimer;
import dev.pando.recipes.thread.LeaseTimer;
import dev.pando.recipes.time.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A replicated first-in, first-out work queue. A consumer takes an item for a lease. If it neither marks the item as
 * done nor renews the lease, the item returns to its original position for another consumer. Each item is therefore
 * processed at least once, and by two consumers at once if one outlasts its lease. {@link QueueItem#token} tells them
 * apart, like the fencing token of a {@link ReplicatedLock}.
 *
 * <p>Items must fit into {@link RaftOptions#maxEntryBytes}, with a few bytes to spare, and are copied on the way in and
 * out. Leases are at least 1 ms, in replicated time. See {@link dev.pando.recipes} for exceptions. This class is
 * thread-safe.
 *
 * @apiNote Application API.
 */
public final class ReplicatedQueue {
    private final Machine<QueueCommand, QueueCommand.Result> machine;
    private final QueueTakers takers;

    ReplicatedQueue(Machine<QueueCommand, QueueCommand.Result> machine) {
        this(machine, DaemonTimer::new);
    }

    ReplicatedQueue(Machine<QueueCommand, QueueCommand.Result> machine, Supplier<LeaseTimer> timers) {
        this(machine, new QueueTakers(machine, timers));
    }

    private ReplicatedQueue(Machine<QueueCommand, QueueCommand.Result> machine, QueueTakers takers) {
        this.machine = machine;
        this.takers = takers;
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

    /**
     * Returns a handle whose blocking calls use this timeout, like {@link ReplicatedMap#withTimeout}.
     * {@link #take(Duration, Duration)} keeps its own timeout, and treats both handles as one.
     */
    public ReplicatedQueue withTimeout(Duration timeout) {
        return new ReplicatedQueue(new TimedMachine<>(machine, timeout), takers);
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
     * Takes the first item that is neither leased nor delayed, and waits for one if necessary. Waiting writes nothing to
     * the log. Waiting callers are served in no particular order. Share one handle between threads: its callers send
     * only as many commands as there are items, whereas separate handles each send one.
     *
     * @param timeout how long to wait. A command in flight may add up to 5 s
     * @return the item, or empty if there was none within the timeout
     * @throws dev.pando.InterruptedOperationException if the thread is interrupted; its interrupt status stays set. An
     *     item that was being taken is returned to the queue, and the delivery does not count
     * @throws dev.pando.OutcomeUnknownException if a command is still in flight after those 5 s
     */
    public Optional<QueueItem> take(Duration lease, Duration timeout) {
        return Calls.await(takeAsync(lease, timeout), "an item of a queue");
    }

    /** Asynchronous form of {@link #take(Duration, Duration)}. Cancelling the future acts like an interrupt. */
    public CompletableFuture<Optional<QueueItem>> takeAsync(Duration lease, Duration timeout) {
        return takers.take(Durations.leaseMs(lease), Durations.toMs(timeout, "timeout", 0));
    }

    /**
     * Takes the first item that is neither leased nor delayed, or returns empty without waiting if there is none. An
     * item taken by a call with an unknown outcome returns to the queue when its lease ends.
     */
    public Optional<QueueItem> take(Duration lease) {
        return take(Durations.leaseMs(lease));
    }

    /** Like {@link #take(Duration)}, with the lease in milliseconds. */
    public Optional<QueueItem> take(long leaseMs) {
        return item(machine.submit(new QueueCommand.Take(Deadlines.duration(leaseMs))));
    }

    /** Asynchronous form of {@link #take(Duration)}. */
    public CompletableFuture<Optional<QueueItem>> takeAsync(Duration lease) {
        return takeAsync(Durations.leaseMs(lease));
    }

    /** Asynchronous form of {@link #take(long)}. */
    public CompletableFuture<Optional<QueueItem>> takeAsync(long leaseMs) {
        return Calls.map(
                machine.submitAsync(new QueueCommand.Take(Deadlines.duration(leaseMs))), ReplicatedQueue::item);
    }

    /**
     * Sets the lease to end {@code lease} from now, which may extend or shorten it.
     *
     * @return false if the item is no longer held under that token; stop working on it
     */
    public boolean renew(long token, Duration lease) {
        return renew(token, Durations.leaseMs(lease));
    }

    /** Like {@link #renew(long, Duration)}, with the lease in milliseconds. */
    public boolean renew(long token, long leaseMs) {
        return machine.submit(new QueueCommand.Renew(token, Deadlines.duration(leaseMs)))
                .done();
    }

    /** Asynchronous form of {@link #renew(long, Duration)}. */
    public CompletableFuture<Boolean> renewAsync(long token, Duration lease) {
        return renewAsync(token, Durations.leaseMs(lease));
    }

    /** Asynchronous form of {@link #renew(long, long)}. */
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
     * Returns an item to its original position before its lease ends. An item that has reached the
     * {@linkplain #limitDeliveries delivery limit} becomes a dead letter instead.
     *
     * @return false if the item was no longer held under that token
     */
    public boolean giveBack(long token) {
        return Calls.release(machine, new QueueCommand.GiveBack(token)).done();
    }

    /** Asynchronous form of {@link #giveBack(long)}. */
    public CompletableFuture<Boolean> giveBackAsync(long token) {
        return Calls.map(machine.submitAsync(new QueueCommand.GiveBack(token)), QueueCommand.Result::done);
    }

    /** Like {@link #giveBack(long)}, but the item cannot be taken until the delay has passed. Later items can. */
    public boolean giveBack(long token, Duration delay) {
        return Calls.release(machine, giveBackCommand(token, delay)).done();
    }

    /** Asynchronous form of {@link #giveBack(long, Duration)}. */
    public CompletableFuture<Boolean> giveBackAsync(long token, Duration delay) {
        return Calls.map(machine.submitAsync(giveBackCommand(token, delay)), QueueCommand.Result::done);
    }

    /**
     * Like {@link #giveBackAsync(long)}, for an item that reached no consumer: the delivery does not count. Cancelling
     * the future does not stop it.
     */
    public CompletableFuture<Boolean> undoTakeAsync(QueueItem item) {
        return takers.undo(required(item, "item")).thenApply(QueueCommand.Result::done);
    }

    private static QueueCommand giveBackCommand(long token, Duration delay) {
        long delayMs = Durations.toMs(delay, "delay", 0);
        return delayMs == 0 ? new QueueCommand.GiveBack(token) : new QueueCommand.GiveBackLater(token, delayMs);
    }

    /**
     * Limits how often each item is delivered. An item that has been taken that often becomes a dead letter when it is
     * next given back or its lease expires. The limit is replicated, and applies to all items and consumers.
     *
     * @param max the limit, or 0 for none, which is the default
     */
    public void limitDeliveries(int max) {
        machine.submit(limitCommand(max));
    }

    /** Asynchronous form of {@link #limitDeliveries}. */
    @SuppressWarnings("NullAway") // null is the only value of Void
    public CompletableFuture<Void> limitDeliveriesAsync(int max) {
        return Calls.map(machine.submitAsync(limitCommand(max)), result -> null);
    }

    private static QueueCommand limitCommand(int max) {
        if (max < 0) {
            throw new IllegalArgumentException(
                    "The delivery limit must be positive, or 0 for no limit, but was " + max + ".");
        }
        return new QueueCommand.LimitDeliveries(max);
    }

    /**
     * Returns a page of the dead letters in the order of their ids, using a linearizable read. A page with more than
     * one item holds at most 1 MiB, so only an empty page marks the end. Dead letters stay until they are requeued or
     * discarded.
     *
     * @param afterId 0 for the first page, and then the id of the previous page's last item
     * @param limit the most items to return, from 1 to 10,000
     * @throws NotDoneException if a client reads from a member whose version has no dead letters
     */
    public List<QueueItem> deadLetters(long afterId, int limit) {
        return machine.read(pageQuery(afterId, limit)).page();
    }

    /** Asynchronous form of {@link #deadLetters}, with no timeout. */
    public CompletableFuture<List<QueueItem>> deadLettersAsync(long afterId, int limit) {
        return Calls.map(
                machine.readAsync(pageQuery(afterId, limit), Consistency.LINEARIZABLE), QueueCommand.Result::page);
    }

    private static QueueCommand pageQuery(long afterId, int limit) {
        return new QueueCommand.DeadLetters(afterId, Arguments.pageLimit(limit));
    }

    /**
     * Returns a dead letter to its original position in the queue, and resets its count of deliveries.
     *
     * @return false if there is no dead letter with that id
     */
    public boolean requeue(long id) {
        return machine.submit(new QueueCommand.Requeue(id)).done();
    }

    /** Asynchronous form of {@link #requeue}. */
    public CompletableFuture<Boolean> requeueAsync(long id) {
        return Calls.map(machine.submitAsync(new QueueCommand.Requeue(id)), QueueCommand.Result::done);
    }

    /**
     * Removes a dead letter permanently.
     *
     * @return false if there is no dead letter with that id
     */
    public boolean discard(long id) {
        return machine.submit(new QueueCommand.Discard(id)).done();
    }

    /** Asynchronous form of {@link #discard}. */
    public CompletableFuture<Boolean> discardAsync(long id) {
        return Calls.map(machine.submitAsync(new QueueCommand.Discard(id)), QueueCommand.Result::done);
    }

    /** Returns the number of items that are not done, including leased and delayed ones, but not dead letters. */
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

    /** Returns the number of items in each state, using a linearizable read. */
    public QueueStatus status() {
        return statusOf(machine.read(new QueueCommand.Status()));
    }

    /** Asynchronous form of {@link #status}, with no timeout. */
    public CompletableFuture<QueueStatus> statusAsync(Consistency consistency) {
        return Calls.map(
                machine.readAsync(new QueueCommand.Status(), required(consistency, "consistency")),
                ReplicatedQueue::statusOf);
    }

    private static QueueStatus statusOf(QueueCommand.Result result) {
        return Objects.requireNonNull(result.status(), "A status query must return a status.");
    }

    private static Optional<QueueItem> item(QueueCommand.Result result) {
        return Optional.ofNullable(result.item());
    }

    /** Returns this queue's quota. An item or dead letter counts 160 bytes more than its length. */
    public Quota quota() {
        return new Quota(machine, QueueCommand.SetQuota::new);
    }

    @Override
    public String toString() {
        return "ReplicatedQueue[" + TimedMachine.describe(machine) + "]";
    }
}
