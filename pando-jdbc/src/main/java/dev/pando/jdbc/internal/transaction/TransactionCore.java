package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverService.Afterwards;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PendingCommit;
import dev.pando.jdbc.internal.store.PendingCommit.Decision;
import dev.pando.jdbc.internal.transaction.Caller.Stop;
import dev.pando.jdbc.internal.transaction.Commands.Sent;
import dev.pando.jdbc.internal.transaction.Deadlines.Wait;
import dev.pando.jdbc.internal.transaction.MemberView.Health;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Access;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Freshness;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Need;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Moves the transactions of one member through their {@linkplain TrackedTransaction.State states}. Its user sets the
 * time with {@link #advanceClock}, passes an event, and then processes the {@link #ready} work. Not thread-safe.
 *
 * <p>A transaction's turn ends as soon as its commit is sent. The next one builds on the pending commits, so that they
 * share a batch. Waiting for them at each read after a write would give each such transaction a batch of its own.
 */
public final class TransactionCore {
    /** How long the member keeps the lock without a transaction. If it dies later, no other member has to wait. */
    private static final long MAX_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A use of a transaction counts again after this fraction of a lease. */
    private static final int TOUCHES_PER_LEASE = 1_000;

    /** For how long a command must lack a response before a wait for other writers counts as an outage. */
    private static final long UNANSWERED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final long leaseNanos;
    private final MemberView view;
    private final Commands commands = new Commands();
    private final PendingCommits pending = new PendingCommits();
    private final MemberLock lock;
    private final Turns turns;
    private final List<TrackedTransaction> woken = new ArrayList<>();
    private final List<PendingCommit> abandoned = new ArrayList<>();

    /** The migration that has, or has lost, the lock; null if there is none. */
    private @Nullable MigrationLock migration;

    /** The number of read barriers between {@link #beginProof} and {@link #endProof}. */
    private int proofs;

    private long nowNanos;

    /**
     * The work that an event has caused.
     *
     * @param commands to be submitted in this order, after those of earlier events
     * @param woken the transactions whose wait has ended
     * @param abandoned the commits whose callers have given up
     * @param dueNanos when {@link #ready} must be called again at the latest
     */
    public record Ready(
            List<Sent> commands, List<TrackedTransaction> woken, List<PendingCommit> abandoned, long dueNanos) {}

    /** @param owner names this run of the member in the replicated lock */
    public TransactionCore(String owner, long leaseNanos, MemberView view) {
        this.leaseNanos = leaseNanos;
        this.view = view;
        this.lock = new MemberLock(owner, leaseNanos, view, commands);
        this.turns = new Turns(leaseNanos);
    }

    public void advanceClock(long timeNanos) {
        nowNanos = Math.max(nowNanos, timeNanos);
        lock.followApplied(nowNanos);
    }

    /** Returns the applied state, and the pending commits on top of it. */
    public Chain chainOn(Head applied) {
        return pending.on(applied);
    }

    /** Returns whether, by the member's clock, no other transaction can have the lock now. */
    public boolean isWithinLease(TrackedTransaction transaction) {
        return transaction.equals(turns.current()) && lock.isWithinLease(nowNanos);
    }

    /** Returns whether a thread would have to wait for uncommitted writes that it has made itself. */
    public boolean isLockedBy(Object thread) {
        return turns.hasWritesOf(thread, nowNanos);
    }

    // Events of a transaction

    /** Starts a statement that needs the lock. The transaction runs or waits afterwards, unless it has failed. */
    public void lock(TrackedTransaction transaction, Need need, Caller caller) {
        if (transaction.isOver()) {
            return;
        }
        transaction.calledBy(caller);
        touch(transaction);
        boolean hasTurn = transaction.state() == State.RUNNING;
        if (hasTurn && need == Need.LOCK && lock.state() == MemberLock.State.HELD) {
            return;
        }
        MigrationLock own = transaction.migration;
        transaction.need = own != null && own.state() == MigrationLock.State.WANTED ? Need.GRANT : need;
        transaction.firstCommand = commands.nextNumber();
        startLockTimeout(transaction, caller);
        if (hasTurn) {
            transaction.moveTo(State.LOCKING);
        } else {
            turns.enqueue(transaction, nowNanos);
        }
    }

    private void startLockTimeout(TrackedTransaction transaction, Caller caller) {
        Deadlines deadlines = Deadlines.of(caller, nowNanos);
        transaction.waitUntil(transaction.isMigration() ? deadlines.withoutBusyTimeout() : deadlines);
    }

    /** Returns whether a {@link #touch} could change anything. Unlike the other methods, any thread may call it. */
    public boolean needsTouch(TrackedTransaction transaction, long timeNanos) {
        return transaction.state() == State.RUNNING
                && timeNanos - transaction.usedNanos >= leaseNanos / TOUCHES_PER_LEASE;
    }

    /** Notes that the application uses a transaction, which keeps its turn and renews the lease. */
    public void touch(TrackedTransaction transaction) {
        if (transaction.state() != State.RUNNING) {
            return;
        }
        transaction.usedNanos = nowNanos;
        if (transaction.freshness == Freshness.CLOCK && !lock.isWithinLease(nowNanos)) {
            transaction.freshness = Freshness.LAPSED;
        }
        lock.renewIfDue(nowNanos);
    }

    /** Makes a transaction wait for the decision on pending commits. One that has lost its turn must lock again. */
    public void awaitDecision(TrackedTransaction transaction, Chain chain, Caller caller) {
        if (transaction.state() != State.RUNNING || chain.decision() != Decision.UNDECIDED) {
            return;
        }
        transaction.calledBy(caller);
        startLockTimeout(transaction, caller);
        await(transaction, chain.last(), State.BLOCKED);
    }

    /**
     * Sends a commit, and gives the next transaction its turn. While another member waits, the commits of one share
     * travel together, so that the lock can move on after a single round trip. A transaction that has lost its turn
     * stays idle, as after a rejection.
     */
    public void commit(TrackedTransaction transaction, Proposal proposal, Caller caller) {
        checkMigration();
        if (transaction.state() != State.RUNNING) {
            return;
        }
        transaction.calledBy(caller);
        // The leader finds the deadlines in staged changes only in a further batch, which the release will start.
        Afterwards afterwards = proposal.isStaged() ? Afterwards.KEEP : afterTransaction();
        boolean isHeldBack = migration == null && afterwards == Afterwards.KEEP && lock.isWantedByOthers();
        long replayNanos = pending.on(view.head()).replayNanos() + proposal.replayNanos();
        PendingCommit commit = lock.commit(proposal, afterwards, nowNanos);
        pending.add(commit);
        lock.noteOwnTurn();
        turns.remove(transaction, nowNanos);
        transaction.waitUntil(Deadlines.of(caller, nowNanos).afterReplay(replayNanos));
        pending.addWaiter(commit, transaction);
        transaction.moveTo(State.COMMITTING);
        if (!isHeldBack) {
            commands.flush();
        }
    }

    /**
     * Ends a transaction that commits no changes. The application may act on what it has read, so the end waits for the
     * pending commits that it has seen.
     */
    public void finish(TrackedTransaction transaction, Caller caller) {
        if (transaction.isOver()) {
            return;
        }
        transaction.calledBy(caller);
        leave(transaction);
        Chain seen = transaction.seen();
        Decision decision = seen == null ? Decision.ACCEPTED : seen.decision();
        if (decision == Decision.UNDECIDED) {
            Chain awaited = Objects.requireNonNull(seen);
            transaction.waitUntil(Deadlines.of(caller, nowNanos).afterReplay(awaited.replayNanos()));
            await(transaction, awaited.last(), State.CONFIRMING);
        } else {
            confirm(transaction, decision);
        }
    }

    /**
     * Returns whether a read barrier can prove that the reads of a running transaction were up to date. If so, the
     * member keeps the lock until {@link #endProof}. Otherwise the lock is about to move on, and the empty commit that
     * moves it is the proof.
     */
    public boolean beginProof(TrackedTransaction transaction) {
        boolean keepsLock = lock.state() == MemberLock.State.HELD
                && !lock.isWantedByOthers()
                && afterTransaction() == Afterwards.KEEP;
        if (transaction.state() != State.RUNNING || !keepsLock) {
            return false;
        }
        proofs++;
        return true;
    }

    /**
     * Called once the barrier has ended. Returns whether no other member had written before it, because the state is
     * still the one that the transaction has seen, or the member has held the lock since the transaction began.
     */
    public boolean endProof(TrackedTransaction transaction, Head seen) {
        proofs--;
        return view.head().equals(seen)
                || (lock.isAppliedHolder() && view.grant().equals(transaction.grant));
    }

    /** Ends a transaction at once, because its caller has received an error or has gone. */
    public void abort(TrackedTransaction transaction) {
        if (!transaction.isOver()) {
            leave(transaction);
            transaction.moveTo(State.FAILED);
        }
    }

    /** Ends a transaction's wait if it has lasted too long. Otherwise returns for how long the caller may sleep. */
    public long check(TrackedTransaction transaction, Stop stop) {
        if (!transaction.isWaiting()) {
            return 0;
        }
        Wait wait = waitOf(transaction);
        Health health = view.health();
        if (wait != Wait.OUTCOME && wait != Wait.CONFIRMATION && health == Health.UNAVAILABLE) {
            if (commands.unansweredNanos(nowNanos) >= UNANSWERED_NANOS) {
                wait = Wait.GRANT; // the writers ahead wait for the cluster too
            } else if (lock.isWantedByOthers()) {
                health = Health.BEHIND; // a brief election has not caused this wait
            }
        }
        Failure failure = transaction.deadlines().check(wait, stop, health, nowNanos);
        if (failure == null) {
            return transaction.deadlines().nanosUntilCheck(stop, nowNanos);
        }
        boolean blocksHolder = failure == Failure.BUSY && turns.sharesThreadWithHolder(transaction);
        fail(transaction, blocksHolder ? Failure.OWN_THREAD : failure, /* cause= */ null);
        return 0;
    }

    private Wait waitOf(TrackedTransaction waiting) {
        return switch (waiting.state()) {
            case COMMITTING -> Objects.requireNonNull(waiting.awaited).hasChanges() ? Wait.OUTCOME : Wait.CONFIRMATION;
            case CONFIRMING -> Wait.CONFIRMATION;
            case LOCKING -> lock.state() == MemberLock.State.QUEUED ? Wait.WRITER : Wait.GRANT;
            case BLOCKED -> Wait.WRITER;
            default -> Wait.TURN;
        };
    }

    // Events of a connection or the member

    public void release(MigrationLock released) {
        released.release();
        if (released.equals(migration)) {
            migration = null;
            lock.endMigration(nowNanos);
        }
    }

    /** Gives up the lock before the member stops, so that neither other members nor its own waiters wait for a lease. */
    public void stop() {
        failTurns(Failure.STOPPED);
        commands.flush();
        lock.release(nowNanos);
    }

    /** Handles the leader's response to a command, which this member has applied. */
    public void responded(Sent sent, @Nullable Object result) {
        commands.answered(sent);
        PendingCommit commit = sent.commit();
        if (result instanceof DriverService.Turn turn) {
            lock.confirmed(sent, TimeUnit.MILLISECONDS.toNanos(Math.max(1, turn.remainingMs())), nowNanos);
        } else if (commit != null && Boolean.TRUE.equals(result)) {
            lock.confirmed(sent, leaseNanos, nowNanos);
            decide(commit, Decision.ACCEPTED, /* cause= */ null);
        } else if (commit != null) {
            lock.failed(sent);
            decide(commit, Decision.REJECTED, /* cause= */ null);
        }
        lock.followApplied(nowNanos);
    }

    /** @param decision whether the command certainly has no effect, or may have one */
    public void failed(Sent sent, Decision decision, Throwable cause) {
        commands.answered(sent);
        boolean isAwaited = lock.isCurrent(sent);
        lock.failed(sent);
        PendingCommit commit = sent.commit();
        TrackedTransaction holder = turns.current();
        if (commit != null) {
            decide(commit, decision, cause);
        } else if (isAwaited && holder != null && holder.state() == State.LOCKING) {
            fail(holder, Failure.COMMAND_FAILED, cause);
        }
    }

    private void decide(PendingCommit commit, Decision decision, @Nullable Throwable cause) {
        commit.decide(decision);
        if (migration != null && decision == Decision.ACCEPTED && commit.hasChanges()) {
            migration.ownCommitAccepted(commit.commit().head());
        }
        for (TrackedTransaction waiter : pending.decided(commit)) {
            switch (waiter.state()) {
                case BLOCKED -> run(waiter);
                case CONFIRMING -> confirm(waiter, decision);
                default -> decideOwn(waiter, commit, cause);
            }
        }
    }

    private void decideOwn(TrackedTransaction committing, PendingCommit commit, @Nullable Throwable cause) {
        if (cause == null) {
            wake(committing, commit.decision() == Decision.ACCEPTED ? State.ENDED : State.IDLE);
            return;
        }
        boolean isInDoubt = commit.decision() == Decision.UNKNOWN && commit.hasChanges();
        committing.noteFailure(Failure.COMMAND_FAILED, cause);
        wake(committing, isInDoubt ? State.IN_DOUBT : State.FAILED);
    }

    private void confirm(TrackedTransaction ending, Decision ofSeen) {
        if (ofSeen == Decision.ACCEPTED) {
            wake(ending, State.ENDED);
        } else {
            fail(ending, Failure.LOST_COMMIT, /* cause= */ null);
        }
    }

    // What follows from any event

    /** Takes the steps that the events and the time allow, and returns the resulting work. */
    public Ready ready() {
        checkMigration();
        if (turns.hasWaiters() && nowNanos >= turns.stallNanos()) {
            handleStall();
        }
        turns.giveToNext(waiter -> migration == null || migration.admits(waiter));
        TrackedTransaction holder = turns.current();
        if (holder != null && holder.state() == State.LOCKING) {
            acquireFor(holder);
        }
        long lockDueNanos = migration == null ? releaseIfUnused() : keepFor(migration);
        List<Sent> due = commands.takeDue(nowNanos);
        long dueNanos = Math.min(Math.min(lockDueNanos, turnDueNanos()), commands.dueNanos());
        Ready ready = new Ready(due, List.copyOf(woken), List.copyOf(abandoned), dueNanos);
        woken.clear();
        abandoned.clear();
        return ready;
    }

    private long turnDueNanos() {
        TrackedTransaction holder = turns.current();
        if (holder != null && holder.state() == State.LOCKING) {
            return lock.retryNanos();
        }
        return turns.hasWaiters() && turns.stallNanos() > nowNanos ? turns.stallNanos() : NEVER;
    }

    /** Takes the turn from a stalled holder. Waiters on the holder's own thread have blocked it, so they fail. */
    private void handleStall() {
        for (TrackedTransaction waiter : turns.waiters()) {
            if (turns.sharesThreadWithHolder(waiter)) {
                fail(waiter, Failure.OWN_THREAD, /* cause= */ null);
            }
        }
        if (turns.hasWaiters()) {
            turns.takeFromStalled(nowNanos);
        }
    }

    private void acquireFor(TrackedTransaction locking) {
        Freshness freshness = freshnessFor(locking);
        if (freshness == null) {
            lock.request(nowNanos);
            commands.flush();
            return;
        }
        if (locking.access() == Access.NONE) {
            locking.freshness = freshness;
            locking.grant = view.grant();
        }
        MigrationLock own = locking.migration;
        if (own != null && locking.isMigration() && (migration == null || own.equals(migration))) {
            migration = own;
            lock.beginMigration();
            own.usedBy(locking, view.head());
        }
        run(locking);
    }

    /** Returns on what grounds a transaction may run now, or null if it must wait. */
    private @Nullable Freshness freshnessFor(TrackedTransaction locking) {
        if (lock.isHeldSince(locking.firstCommand)) {
            return Freshness.PROVEN;
        }
        if (locking.need == Need.GRANT || view.health() != Health.SERVING) {
            return null;
        }
        if (lock.state() == MemberLock.State.HELD && lock.isCertain(nowNanos)) {
            return Freshness.CLOCK;
        }
        boolean mayGuess = locking.need == Need.LOCK_OR_GUESS && migration == null && !lock.isWantedByOthers();
        return mayGuess ? Freshness.GUESS : null;
    }

    /** Without a transaction, the member keeps the lock only briefly, and only until another asks for it. */
    private long releaseIfUnused() {
        if (!turns.isUnused() || proofs > 0 || lock.state() == MemberLock.State.FREE) {
            return NEVER;
        }
        long endNanos = turns.idleSinceNanos() + MAX_IDLE_NANOS;
        boolean delaysOthers = lock.state() == MemberLock.State.HELD && lock.isWantedByOthers();
        if (nowNanos < endNanos && !delaysOthers && lock.state() != MemberLock.State.UNCERTAIN) {
            return endNanos;
        }
        lock.release(nowNanos);
        return NEVER;
    }

    /** Renews a migration's lock without a call of the application, and returns when that is due again. */
    private long keepFor(MigrationLock keeper) {
        if (keeper.state() == MigrationLock.State.LOST) {
            lock.release(nowNanos);
            return NEVER;
        }
        if (lock.state() == MemberLock.State.UNCERTAIN && nowNanos >= lock.renewalNanos()) {
            lock.request(nowNanos);
        }
        lock.renewIfDue(nowNanos);
        return lock.renewalNanos() > nowNanos ? lock.renewalNanos() : NEVER;
    }

    private void checkMigration() {
        if (migration == null) {
            return;
        }
        migration.check(view.head(), pending);
        if (migration.state() == MigrationLock.State.LOST) {
            failTurns(Failure.LOST_MIGRATION_LOCK);
        }
    }

    /** Fails the transactions that have the turn or wait for it. One that is running learns that at its next step. */
    private void failTurns(Failure failure) {
        turns.waiters().forEach(waiter -> fail(waiter, failure, /* cause= */ null));
        TrackedTransaction holder = turns.current();
        if (holder != null) {
            fail(holder, failure, /* cause= */ null);
        }
    }

    // Transitions

    private void run(TrackedTransaction transaction) {
        transaction.usedNanos = nowNanos;
        wake(transaction, State.RUNNING);
    }

    private void await(TrackedTransaction transaction, PendingCommit commit, State state) {
        pending.addWaiter(commit, transaction);
        transaction.moveTo(state);
        commands.flush();
    }

    private void fail(TrackedTransaction transaction, Failure failure, @Nullable Throwable cause) {
        PendingCommit awaited = transaction.awaited;
        boolean isInDoubt = transaction.state() == State.COMMITTING && awaited != null && awaited.hasChanges();
        if (isInDoubt) {
            abandoned.add(awaited);
        }
        leave(transaction);
        transaction.noteFailure(failure, cause);
        wake(transaction, isInDoubt ? State.IN_DOUBT : State.FAILED);
    }

    /** Ends a transaction's turn or wait. The member keeps a place in the lock's queue for its other waiters. */
    private void leave(TrackedTransaction transaction) {
        boolean hadTurn = transaction.equals(turns.current());
        pending.removeWaiter(transaction);
        turns.remove(transaction, nowNanos);
        if (!hadTurn) {
            return;
        }
        boolean needsPlace = turns.hasWaiters() && lock.state() != MemberLock.State.HELD;
        if (!needsPlace && afterTransaction() != Afterwards.KEEP) {
            lock.release(nowNanos);
        }
        pending.noteSeen(view.head());
        lock.noteOwnTurn();
    }

    private Afterwards afterTransaction() {
        boolean mustKeep = migration != null || proofs > 0;
        return mustKeep ? Afterwards.KEEP : lock.afterTransaction(turns.hasWaiters(), pending, nowNanos);
    }

    private void wake(TrackedTransaction transaction, State next) {
        transaction.moveTo(next);
        woken.add(transaction);
    }
}
