package dev.pando.recipes;

import static dev.pando.recipes.Arguments.required;
import static dev.pando.recipes.Arguments.text;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Named locks, each held for a lease. No lock can stop a holder that paused for longer than its lease from believing
 * that it still holds the lock. Each acquisition therefore has a fencing token that is higher than all earlier ones.
 * Pass the token with every action taken under the lock, and make the receiver reject tokens lower than the highest
 * that it has seen.
 *
 * <p>Lock and owner names must not contain unpaired surrogates ({@link IllegalArgumentException}). Leases are at least
 * 1 ms, in replicated time. See {@link dev.pando.recipes} for exceptions. This class is thread-safe.
 */
public final class ReplicatedLock {
    private final Machine<LockCommand, LockCommand.Result> machine;

    ReplicatedLock(Machine<LockCommand, LockCommand.Result> machine) {
        this.machine = machine;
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
        return new ReplicatedLock(required(member, "member").machine(type(name)));
    }

    /** Returns the locks registered under that name, accessed through a client. See {@link PandoClient#machine}. */
    public static ReplicatedLock of(PandoClient client, String name) {
        return new ReplicatedLock(required(client, "client").machine(type(name)));
    }

    /**
     * Acquires a lock if it is free or its lease has expired, without waiting for it to become free. Locks are not
     * reentrant. After an unknown outcome, try again: {@link LockAttempt#holder} shows whether you already hold the
     * lock, and with which token.
     *
     * @param owner a label for the caller, reported in {@link LockHolder}; it is never compared
     */
    public LockAttempt tryLock(String name, String owner, long leaseMs) {
        return attempt(machine.submit(
                new LockCommand.TryLock(text(name, "name"), text(owner, "owner"), Deadlines.duration(leaseMs))));
    }

    /** Asynchronous form of {@link #tryLock}. */
    public CompletableFuture<LockAttempt> tryLockAsync(String name, String owner, long leaseMs) {
        return Calls.map(
                machine.submitAsync(
                        new LockCommand.TryLock(text(name, "name"), text(owner, "owner"), Deadlines.duration(leaseMs))),
                ReplicatedLock::attempt);
    }

    /**
     * Sets the lease to end {@code leaseMs} from now, which may extend or shorten it.
     *
     * @return false if the lock is no longer held under that token; stop the work that it protects
     */
    public boolean renew(String name, long token, long leaseMs) {
        return machine.submit(new LockCommand.Renew(text(name, "name"), token, Deadlines.duration(leaseMs)))
                .done();
    }

    /** Asynchronous form of {@link #renew}. */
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

    private static LockAttempt attempt(LockCommand.Result result) {
        return new LockAttempt(
                result.done(), Objects.requireNonNull(result.holder(), "A lock must have a holder after tryLock."));
    }
}
