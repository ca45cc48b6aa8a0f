package dev.pando.jdbc.internal.connection;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.CommandRejectedException;
import dev.pando.RaftException;
import dev.pando.internal.command.AppendBurst;
import dev.pando.internal.service.TimedCall;
import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PendingCommit;
import dev.pando.jdbc.internal.store.PendingCommit.Decision;
import dev.pando.jdbc.internal.transaction.Commands.Sent;
import dev.pando.jdbc.internal.transaction.Failure;
import dev.pando.jdbc.internal.transaction.MigrationLock;
import dev.pando.jdbc.internal.transaction.Proposal;
import dev.pando.jdbc.internal.transaction.TrackedTransaction;
import dev.pando.jdbc.internal.transaction.TransactionCore;
import dev.pando.service.ServiceClient;
import java.sql.SQLException;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Runs a member's {@link TransactionCore} for the application's threads. It passes their events to the core, blocks
 * them while their transactions wait, and submits the core's commands. It decides nothing. Thread-safe.
 */
final class TransactionRunner {
    /** The longest delay of a timer. Superseded timers are not cancelled, so this keeps them from piling up. */
    private static final long MAX_TIMER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ServiceClient client;
    private final LocalView view;
    private final DriverEnvironment environment;

    private final ReentrantLock mutex = new ReentrantLock();
    // Guarded by the mutex.
    private final TransactionCore core;
    /** When the earliest timer fires. */
    private long timerNanos = NEVER;

    /** The core's requests to the client, in their order. They are added under the mutex, and run outside it. */
    private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();

    private final ReentrantLock sending = new ReentrantLock();
    /** The calls of the undecided commits. */
    private final Map<PendingCommit, CompletableFuture<?>> calls = new ConcurrentHashMap<>();
    /** Completes once every commit whose caller has given up is decided. Changed while {@link #sending} is held. */
    private volatile CompletableFuture<?> abandoned = CompletableFuture.completedFuture(true);

    TransactionRunner(TransactionCore core, ServiceClient client, LocalView view, DriverEnvironment environment) {
        this.core = core;
        this.client = client;
        this.view = view;
        this.environment = environment;
    }

    // Calls that block. Each throws if the transaction has failed.

    void lock(TrackedTransaction transaction, TrackedTransaction.Need need, CallLimits limits) throws SQLException {
        runAndWait(transaction, limits, () -> core.lock(transaction, need, limits.caller()));
    }

    void awaitDecision(TrackedTransaction transaction, Chain chain, CallLimits limits) throws SQLException {
        runAndWait(transaction, limits, () -> core.awaitDecision(transaction, chain, limits.caller()));
    }

    /** Returns whether the commit is accepted. If it is not, it has changed nothing, and may be drafted again. */
    boolean commit(TrackedTransaction transaction, Proposal proposal, CallLimits limits) throws SQLException {
        runAndWait(transaction, limits, () -> core.commit(transaction, proposal, limits.caller()));
        return transaction.state() == TrackedTransaction.State.ENDED;
    }

    void finish(TrackedTransaction transaction, CallLimits limits) throws SQLException {
        runAndWait(transaction, limits, () -> core.finish(transaction, limits.caller()));
    }

    private void runAndWait(TrackedTransaction transaction, CallLimits limits, Runnable event) throws SQLException {
        run(event);
        if (transaction.isWaiting()) {
            limits.await(stop -> transaction.isWaiting() ? call(() -> core.check(transaction, stop)) : 0);
        }
        Failure failure = transaction.failure();
        if (failure != null) {
            throw Errors.ofWait(transaction, failure, limits, view);
        }
    }

    // Calls that never block

    void touch(TrackedTransaction transaction) {
        if (core.needsTouch(transaction, environment.nowNanos())) {
            run(() -> core.touch(transaction));
        }
    }

    boolean beginProof(TrackedTransaction transaction) {
        return call(() -> core.beginProof(transaction));
    }

    boolean endProof(TrackedTransaction transaction, Head seen) {
        return call(() -> core.endProof(transaction, seen));
    }

    void abort(TrackedTransaction transaction) {
        if (transaction.hasAskedForTurn() && !transaction.isOver()) {
            run(() -> core.abort(transaction));
        }
    }

    /** Reads the head under the mutex, so that each accepted commit is either in the head or in the chain. */
    Chain chainOn(DriverStore store) {
        mutex.lock();
        try {
            return core.chainOn(store.head());
        } finally {
            mutex.unlock();
        }
    }

    boolean isWithinLease(TrackedTransaction transaction) {
        return call(() -> core.isWithinLease(transaction));
    }

    boolean isLockedByOwnThread(CallLimits limits) {
        return call(() -> core.isLockedBy(limits.callingThread()));
    }

    void release(MigrationLock lock) {
        run(() -> core.release(lock));
    }

    void releaseLock() {
        run(core::stop);
    }

    /** Called after the member has applied a batch, which may have changed the lock. */
    void onApplied() {
        run(() -> {});
    }

    /** Returns a future that completes once every commit whose caller has given up is decided. */
    CompletableFuture<?> abandonedCommits() {
        return abandoned;
    }

    // Driving the core

    private void run(Runnable event) {
        boolean unused = call(() -> {
            event.run();
            return true;
        });
    }

    private <T> T call(Supplier<T> event) {
        T result;
        TransactionCore.Ready ready;
        mutex.lock();
        try {
            long nowNanos = environment.nowNanos();
            core.advanceClock(nowNanos);
            result = event.get();
            ready = core.ready();
            ready.commands().forEach(sent -> requests.add(() -> submit(sent)));
            ready.abandoned().forEach(commit -> requests.add(() -> giveUp(commit)));
            setTimer(ready.dueNanos(), nowNanos);
        } finally {
            mutex.unlock();
        }
        ready.woken().forEach(this::wake);
        if (!ready.commands().isEmpty() || !ready.abandoned().isEmpty()) {
            sendRequests();
        }
        return result;
    }

    private void wake(TrackedTransaction transaction) {
        Thread thread = (Thread) transaction.waiter();
        if (!thread.equals(Thread.currentThread())) {
            environment.unpark(thread);
        }
    }

    private void setTimer(long dueNanos, long nowNanos) {
        if (dueNanos < timerNanos) {
            long fireNanos = Math.min(dueNanos, nowNanos + MAX_TIMER_NANOS);
            timerNanos = fireNanos;
            environment.schedule(Math.max(0, fireNanos - nowNanos), () -> run(() -> forgetTimer(fireNanos)));
        }
    }

    private void forgetTimer(long firedNanos) {
        if (firedNanos == timerNanos) {
            timerNanos = NEVER;
        }
    }

    /**
     * Sends the waiting commands as one batch. A command that fails at once causes the next waiter's command, which a
     * nested call leaves to the outer one, so that the stack does not grow with the number of waiters.
     */
    private void sendRequests() {
        if (sending.isHeldByCurrentThread()) {
            return;
        }
        sending.lock();
        try {
            while (!requests.isEmpty()) { // the end of a burst can fail a command too
                AppendBurst.run(this::runRequests);
            }
        } finally {
            sending.unlock();
        }
    }

    private void runRequests() {
        for (Runnable request = requests.poll(); request != null; request = requests.poll()) {
            request.run();
        }
    }

    private void submit(Sent sent) {
        CompletableFuture<?> call = client.submitAsync(sent.command());
        PendingCommit commit = sent.commit();
        if (commit != null) {
            calls.put(commit, call);
        }
        CompletableFuture<?> unused = call.whenComplete((result, failure) -> {
            if (commit != null) {
                calls.remove(commit);
            }
            if (failure == null) {
                run(() -> core.responded(sent, result));
            } else {
                Throwable cause = Errors.causeOf(failure);
                run(() -> core.failed(sent, decisionAfter(cause), cause));
            }
        });
    }

    private static Decision decisionAfter(Throwable failure) {
        boolean isRejected = failure instanceof CommandRejectedException
                || (failure instanceof RaftException raft && !raft.mayHaveTakenEffect());
        return isRejected ? Decision.REJECTED : Decision.UNKNOWN;
    }

    /** Keeps the leader from starting a commit. The member still learns its outcome. */
    private void giveUp(PendingCommit commit) {
        CompletableFuture<?> call = calls.get(commit);
        if (call instanceof TimedCall timed) {
            timed.giveUp();
        }
        if (call != null) {
            abandoned = abandoned.isDone() ? call : CompletableFuture.allOf(abandoned, call);
        }
    }
}
