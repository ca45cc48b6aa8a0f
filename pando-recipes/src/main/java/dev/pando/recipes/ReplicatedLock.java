package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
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
import org.jspecify.annotations.Nullable;

/**
 * Named locks, each held for a lease. No lock can stop a holder that paused for longer than its lease from believing
 * that it still holds the lock. Each acquisition therefore has a fencing token that is higher than all earlier ones
 * of that lock. Pass the token with every action taken under the lock, and make the receiver reject tokens lower than
 * the highest that it has seen.
 *
 * <p>{@link #acquire} waits for a lock and renews it. With {@code tryLock}, the caller renews and unlocks it.
 * {@link FencedLocks} provides the same locks as reentrant {@link java.util.concurrent.locks.Lock}s.
 *
 * <p>Lock and owner names must not contain unpaired surrogates ({@link IllegalArgumentException}). Leases are at least
 * 1 ms, in replicated time. See {@link dev.pando.recipes} for exceptions. This class is thread-safe.
 *
 * @apiNote Application API.
 */
public final class ReplicatedLock {
    private final Machine<LockCommand, LockCommand.Result> machine;
    private final RenewalRounds rounds;

    ReplicatedLock(Machine<LockCommand, LockCommand.Result> machine) {
        this(machine, new RenewalRounds(machine));
    }

    private ReplicatedLock(Machine<LockCommand, LockCommand.Result> machine, RenewalRounds rounds) {
        this.machine = machine;
        this.rounds = rounds;
    }

    private static ReplicatedLock through(Object memberOrClient, Machine<LockCommand, LockCommand.Result> machine) {
        return new ReplicatedLock(machine, RenewalRounds.sharedBy(memberOrClient, machine));
    }

    static MachineType<LockCommand, LockCommand.Result> type(String name) {
        return new MachineType<>(required(name, "name"), LockCommand.CODEC, LockCommand.Result.CODEC, "pando/lock");
    }

    /**
     * Returns options that register the locks' state machine.
     *
     * @param name the name of the state machine that holds all the locks; must be unique in the cluster and must never
     *     change
     */
    public static RaftOptions register(RaftOptions options, String name) {
        return required(options, "options").machine(type(name), LockMachine::new);
    }

    /**
     * Returns the locks registered under that name, accessed through a member.
     *
     * @throws IllegalArgumentException if the name was not registered
     */
    public static ReplicatedLock of(Member member, String name) {
        return through(member, required(member, "member").machine(type(name)));
    }

    /** Returns the locks registered under that name, accessed through a client. See {@link PandoClient#machine}. */
    public static ReplicatedLock of(PandoClient client, String name) {
        return through(client, required(client, "client").machine(type(name)));
    }

    /**
     * Returns a handle whose blocking calls use this timeout, like {@link ReplicatedMap#withTimeout}. {@link #acquire}
     * and {@link LockHandle#close} keep their own timeouts.
     */
    public ReplicatedLock withTimeout(Duration timeout) {
        return new ReplicatedLock(new TimedMachine<>(machine, timeout), rounds);
    }

    /**
     * Waits for a lock, and returns a handle that renews it until it is closed. Callers receive the lock in the order
     * in which their requests were committed. Locks are not reentrant: each call waits for all others, even on the same
     * thread. Joining and leaving the queue are one command each; waiting writes nothing to the log.
     *
     * <p>A call that times out, is interrupted or fails leaves the queue. All waiters of a client or member leave at
     * once when it closes, or when the client's process dies. Those of a member that crashes leave when it restarts.
     * Until then they, like those of a process that hangs, together delay the next one by one lease or 5 s, whichever
     * is shorter. A waiter that misses its turn goes to the end of the queue.
     *
     * @param owner a label for the caller, reported in {@link LockHolder}; it is never compared
     * @param lease how long others wait after the holder disappears. Must be at least 100 ms, and should be at least
     *     the members' {@link RaftOptions#electionTimeout}. A lease above 5 s starts as 5 s, and a second command
     *     extends it before this method returns
     * @param timeout how long to wait; zero acquires only a free lock. A command in flight may add up to 5 s
     * @return the handle, or empty if the lock was not acquired within the timeout
     * @throws dev.pando.InterruptedOperationException if the thread is interrupted; its interrupt status stays set
     */
    public Optional<LockHandle> acquire(String name, String owner, Duration lease, Duration timeout) {
        return acquisition(name, owner, lease, timeout, new DaemonTimer()).await();
    }

    /** Asynchronous form of {@link #acquire}. Cancelling the future leaves the queue, or releases the lock. */
    public CompletableFuture<Optional<LockHandle>> acquireAsync(
            String name, String owner, Duration lease, Duration timeout) {
        LockCommand.Acquire request = request(name, owner, lease, timeout);
        LeaseTimer delivery = new DaemonTimer();
        return Calls.start(() -> {
            delivery.begin();
            return new LockAcquisition(withReserve(), request, new DaemonTimer()).resultOn(delivery);
        });
    }

    /**
     * Like {@link #acquireAsync}, but nothing renews the lock: the caller {@linkplain #renew renews} and
     * {@linkplain #unlock unlocks} it. This suits a server that waits on behalf of an external caller. The lease begins
     * just before the future completes. Dependent actions must not block.
     */
    public CompletableFuture<Optional<LockHolder>> acquireUnmanagedAsync(
            String name, String owner, Duration lease, Duration timeout) {
        return new UnmanagedAcquisition(withReserve(), request(name, owner, lease, timeout), new DaemonTimer())
                .result();
    }

    LockAcquisition acquisition(String name, String owner, Duration lease, Duration timeout, LeaseTimer timer) {
        return new LockAcquisition(withReserve(), request(name, owner, lease, timeout), timer);
    }

    private static LockCommand.Acquire request(String name, String owner, Duration lease, Duration timeout) {
        return new LockCommand.Acquire(
                text(name, "name"),
                text(owner, "owner"),
                Durations.toMs(lease, "lease", LeaseRenewer.MIN_LEASE_MS),
                Durations.toMs(timeout, "timeout", 0));
    }

    /**
     * Acquires a lock if it is free, without waiting and without overtaking callers that wait. Locks are not reentrant.
     * After an unknown outcome, try again: {@link LockAttempt#holder} shows whether you already hold the lock, and with
     * which token.
     *
     * @param owner a label for the caller, reported in {@link LockHolder}; it is never compared
     */
    public LockAttempt tryLock(String name, String owner, Duration lease) {
        return tryLock(name, owner, Durations.leaseMs(lease));
    }

    /** Like {@link #tryLock(String, String, Duration)}, with the lease in milliseconds. */
    public LockAttempt tryLock(String name, String owner, long leaseMs) {
        return attempt(machine.submit(
                new LockCommand.TryLock(text(name, "name"), text(owner, "owner"), Deadlines.duration(leaseMs))));
    }

    /** Asynchronous form of {@link #tryLock(String, String, Duration)}. */
    public CompletableFuture<LockAttempt> tryLockAsync(String name, String owner, Duration lease) {
        return tryLockAsync(name, owner, Durations.leaseMs(lease));
    }

    /** Asynchronous form of {@link #tryLock(String, String, long)}. */
    public CompletableFuture<LockAttempt> tryLockAsync(String name, String owner, long leaseMs) {
        return Calls.map(
                machine.submitAsync(
                        new LockCommand.TryLock(text(name, "name"), text(owner, "owner"), Deadlines.duration(leaseMs))),
                ReplicatedLock::attempt);
    }

    /**
     * Sets the lease to end {@code lease} from now, which may extend or shorten it.
     *
     * @return false if the lock is no longer held under that token; stop the work that it protects
     */
    public boolean renew(String name, long token, Duration lease) {
        return renew(name, token, Durations.leaseMs(lease));
    }

    /** Like {@link #renew(String, long, Duration)}, with the lease in milliseconds. */
    public boolean renew(String name, long token, long leaseMs) {
        return machine.submit(new LockCommand.Renew(text(name, "name"), token, Deadlines.duration(leaseMs)))
                .done();
    }

    /** Asynchronous form of {@link #renew(String, long, Duration)}. */
    public CompletableFuture<Boolean> renewAsync(String name, long token, Duration lease) {
        return renewAsync(name, token, Durations.leaseMs(lease));
    }

    /** Asynchronous form of {@link #renew(String, long, long)}. */
    public CompletableFuture<Boolean> renewAsync(String name, long token, long leaseMs) {
        return Calls.map(
                machine.submitAsync(new LockCommand.Renew(text(name, "name"), token, Deadlines.duration(leaseMs))),
                LockCommand.Result::done);
    }

    /**
     * Releases a lock.
     *
     * @return false if the lock was no longer held under that token
     */
    public boolean unlock(String name, long token) {
        return Calls.release(machine, new LockCommand.Unlock(text(name, "name"), token))
                .done();
    }

    /** Asynchronous form of {@link #unlock}. */
    public CompletableFuture<Boolean> unlockAsync(String name, long token) {
        return Calls.map(
                machine.submitAsync(new LockCommand.Unlock(text(name, "name"), token)), LockCommand.Result::done);
    }

    /** Returns the holder, using a linearizable read. Returns empty if the lock is free or its lease has expired. */
    public Optional<LockHolder> holder(String name) {
        return holder(name, Consistency.LINEARIZABLE);
    }

    public Optional<LockHolder> holder(String name, Consistency consistency) {
        return Optional.ofNullable(
                machine.read(new LockCommand.Lookup(text(name, "name")), required(consistency, "consistency"))
                        .holder());
    }

    /** Asynchronous form of {@link #holder(String, Consistency)}, with no timeout. */
    public CompletableFuture<Optional<LockHolder>> holderAsync(String name, Consistency consistency) {
        return Calls.map(
                machine.readAsync(new LockCommand.Lookup(text(name, "name")), required(consistency, "consistency")),
                result -> Optional.ofNullable(result.holder()));
    }

    /**
     * Returns a page of the held locks in the order of their names, using a linearizable read. A page also has a size
     * limit, so only an empty page marks the end.
     *
     * @param prefix selects the names that start with it; empty for all
     * @param after null for the first page, and then the name of the previous page's last lock
     * @param limit the most locks to return, from 1 to 10,000
     */
    public List<LockStatus> list(String prefix, @Nullable String after, int limit) {
        return machine.read(listing(prefix, after, limit)).page();
    }

    /** Asynchronous form of {@link #list}, with no timeout. */
    public CompletableFuture<List<LockStatus>> listAsync(
            String prefix, @Nullable String after, int limit, Consistency consistency) {
        return Calls.map(
                machine.readAsync(listing(prefix, after, limit), required(consistency, "consistency")),
                LockCommand.Result::page);
    }

    private static LockCommand listing(String prefix, @Nullable String after, int limit) {
        String next = after == null ? "" : text(after, "after") + '\0';
        return new LockCommand.Listing(
                text(prefix, "prefix"), next.compareTo(prefix) > 0 ? next : prefix, Arguments.pageLimit(limit));
    }

    private static LockAttempt attempt(LockCommand.Result result) {
        return new LockAttempt(
                result.done(), Objects.requireNonNull(result.holder(), "A lock must have a holder after tryLock."));
    }

    /** See {@link Machine#withReserve}. */
    ReplicatedLock withReserve() {
        return new ReplicatedLock(machine.withReserve(), rounds);
    }

    Machine<LockCommand, LockCommand.Result> machine() {
        return machine;
    }

    RenewalRounds rounds() {
        return rounds;
    }

    String describe() {
        return TimedMachine.describe(machine);
    }

    /** Returns the quota of these locks. A holder or waiter counts 320 bytes, and two per character of its names. */
    public Quota quota() {
        return new Quota(machine, LockCommand.SetQuota::new);
    }

    @Override
    public String toString() {
        return "ReplicatedLock[" + describe() + "]";
    }
}
