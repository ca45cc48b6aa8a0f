package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;

import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.DaemonTimer;
import dev.pando.recipes.thread.LeaseTimer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Named leader elections, for work that at most one application process should do at a time. They are unrelated to the
 * cluster's Raft leader. The winner leads for a lease, which it renews automatically. If renewal fails,
 * {@link Candidacy#isElected} becomes false before another candidate can be elected.
 *
 * <p>A process that pauses for longer than its lease between checking {@link Candidacy#isElected} and acting still acts
 * too late. Where that matters, use fencing tokens as described for {@link ReplicatedLock}, on which elections are
 * built.
 *
 * <p>Election and candidate names must not contain unpaired surrogates ({@link IllegalArgumentException}). See
 * {@link dev.pando.recipes} for exceptions. This class is thread-safe.
 *
 * @apiNote Application API.
 */
public final class LeaderElection {
    private final ReplicatedLock locks;

    private LeaderElection(ReplicatedLock locks) {
        this.locks = locks;
    }

    static MachineType<LockCommand, LockCommand.Result> type(String name) {
        return ReplicatedLock.type(name);
    }

    /**
     * Returns options that register the elections' state machine.
     *
     * @param name the name of the state machine that holds all the elections; must be unique in the cluster and must
     *     never change
     */
    public static RaftOptions register(RaftOptions options, String name) {
        return ReplicatedLock.register(options, name);
    }

    /**
     * Returns the elections registered under that name, accessed through a member.
     *
     * @throws IllegalArgumentException if the name was not registered
     */
    public static LeaderElection of(Member member, String name) {
        return new LeaderElection(ReplicatedLock.of(member, name));
    }

    /** Returns the elections registered under that name, accessed through a client. See {@link PandoClient#machine}. */
    public static LeaderElection of(PandoClient client, String name) {
        return new LeaderElection(ReplicatedLock.of(client, name));
    }

    /**
     * Enters an election as a candidate until the returned candidacy is closed. The candidate tries to become the
     * leader whenever there is none.
     *
     * @param election the name of the election
     * @param candidate a label for this candidate, reported in {@link LockHolder#owner}; it is never compared
     * @param lease how long other candidates wait, in replicated time, after a leader disappears. Must be at least
     *     100 ms, and should be at least the members' {@link RaftOptions#electionTimeout}: a candidate cannot renew its
     *     lease while the members elect a leader of their own.
     *     A leader renews after each third of the lease, and at least once a minute
     * @param listener notified when the candidate is elected or deposed
     * @param executor calls the listener. It should use its own threads, because running the listener inline delays
     *     this candidate's next steps. If it rejects a task, one of Pando's threads makes that call
     * @throws dev.pando.EntryTooLargeException if the names exceed {@link RaftOptions#maxEntryBytes}
     */
    public Candidacy run(
            String election, String candidate, Duration lease, ElectionListener listener, Executor executor) {
        return run(election, candidate, Durations.toMs(lease, "lease", LeaseRenewer.MIN_LEASE_MS), listener, executor);
    }

    /** Like {@link #run(String, String, Duration, ElectionListener, Executor)}, with the lease in milliseconds. */
    public Candidacy run(
            String election, String candidate, long leaseMs, ElectionListener listener, Executor executor) {
        return run(election, candidate, leaseMs, listener, executor, new DaemonTimer());
    }

    Candidacy run(
            String election,
            String candidate,
            long leaseMs,
            ElectionListener listener,
            Executor executor,
            LeaseTimer timer) {
        if (leaseMs < LeaseRenewer.MIN_LEASE_MS) {
            throw new IllegalArgumentException("The leader lease must be at least " + LeaseRenewer.MIN_LEASE_MS
                    + " ms, but was " + leaseMs + " ms.");
        }
        LockCommand.TryLock attempt =
                new LockCommand.TryLock(text(election, "election"), text(candidate, "candidate"), leaseMs);
        Candidacy candidacy = new Candidacy(
                locks.withReserve(), attempt, required(listener, "listener"), required(executor, "executor"), timer);
        candidacy.begin();
        return candidacy;
    }

    /** Returns the leader, using a linearizable read. Returns empty if there is none or its lease has expired. */
    public Optional<LockHolder> leader(String election) {
        return leader(election, Consistency.LINEARIZABLE);
    }

    public Optional<LockHolder> leader(String election, Consistency consistency) {
        return locks.holder(text(election, "election"), consistency);
    }

    /** Asynchronous form of {@link #leader(String, Consistency)}, with no timeout. */
    public CompletableFuture<Optional<LockHolder>> leaderAsync(String election, Consistency consistency) {
        return locks.holderAsync(text(election, "election"), consistency);
    }

    /** Returns the quota of these elections, like {@link ReplicatedLock#quota}. */
    public Quota quota() {
        return locks.quota();
    }

    @Override
    public String toString() {
        return "LeaderElection[" + locks.describe() + "]";
    }
}
