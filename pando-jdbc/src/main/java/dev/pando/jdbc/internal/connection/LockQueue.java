package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverService.Afterwards;
import dev.pando.sqlite.internal.jdbc.Backend;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Gives the member's write lock to one of its transactions at a time, in the order of their arrival. A transaction's
 * turn ends once it has sent its commit. Only a transaction's own calls renew the lease, so a stalled thread loses the
 * lock just as a dead process does. Thread-safe.
 */
final class LockQueue {
    /** How long the member keeps the lock without a transaction. If it dies later, no other member has to wait. */
    private static final long MAX_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a commit waits for the member's next transactions, which may be slow. */
    private static final Duration MAX_HOLD_BACK = Duration.ofMillis(3);

    private final MemberLock lock;
    private final PendingCommits pending;
    private final ReentrantLock mutex = new ReentrantLock();

    // Guarded by the mutex.
    private final Deque<Claim> waiting = new ArrayDeque<>();
    private long idleSinceNanos;
    private boolean hasIdleTimer;

    /** The transaction whose turn it is; null if there is none. Changed under the mutex. */
    private volatile @Nullable Claim current;

    LockQueue(MemberLock lock, PendingCommits pending) {
        this.pending = pending;
        this.lock = lock;
    }

    /** Lets a transaction continue without a request to the leader, or returns false. */
    private interface Shortcut {
        /** @param hasTurn whether the transaction had its turn already */
        boolean tryWithin(boolean hasTurn, long endNanos) throws SQLException;
    }

    /** One transaction's claim to the lock. One thread uses it at a time. */
    final class Claim {
        /** Whether the claim outlasts its transactions, and waits for other holders without a timeout. */
        private final boolean isLasting;

        private final Condition mayBeFirst = mutex.newCondition();
        private volatile Thread thread = Thread.currentThread();
        private volatile long usedNanos = System.nanoTime();

        /** Whether the transaction waits for the cluster, and so is not stalled. */
        private volatile boolean isCalling;

        private volatile boolean hasWrites;
        private int turns;

        /** How long the current statement waits for the lock. */
        private Duration timeout = Duration.ZERO;

        /** Whether the member's lease may have passed during a turn. A renewal may have taken the lock again since. */
        private volatile boolean hasLapsed;

        /** Whether the leader has granted the lock during the latest turn. */
        private boolean isGranted;

        /** Completes if the application cancels the statement that waits for the lock. */
        private volatile CompletableFuture<Boolean> cancellation = new CompletableFuture<>();

        Claim(boolean isLasting) {
            this.isLasting = isLasting;
        }

        boolean isLasting() {
            return isLasting;
        }

        boolean isGranted() {
            return isGranted;
        }

        /** Returns whether, by the member's clock, no other transaction can have the lock now. */
        boolean isWithinLease() {
            return equals(current) && lock.isWithinLease();
        }

        /** Returns whether only the member's clock shows that the transaction has had the lock from its start. */
        boolean reliesOnClock() {
            return turns == 1 && !isGranted && !hasLapsed && isWithinLease();
        }

        /** Returns once the transaction has the lock. The local store and the pending commits then hold all writes. */
        void hold(Duration timeout) throws SQLException {
            hold(timeout, (hasTurn, endNanos) -> {
                if (hasTurn) {
                    return lock.isHeld();
                }
                if (isLasting) {
                    return false;
                }
                return awaitPlace(endNanos);
            });
        }

        /** Like {@link #hold}, but requests no lock that seems to be free. The commit takes that lock, or is rejected. */
        void holdOrGuess(Duration timeout) throws SQLException {
            hold(timeout, (hasTurn, endNanos) -> {
                if (lock.isUncontended()) {
                    return true;
                }
                return awaitPlace(endNanos);
            });
        }

        /** Like {@link #hold}, but always asks the leader, so that no commit is pending afterwards. */
        void holdByGrant(Duration timeout) throws SQLException {
            hold(timeout, (hasTurn, endNanos) -> false);
        }

        private boolean awaitPlace(long endNanos) throws SQLException {
            return call(() -> lock.awaitPlace(endNanos, cancellation));
        }

        /** Returns whether the transaction runs without the lock, after {@link #holdOrGuess}. */
        boolean isGuessing() {
            return !isGranted && !lock.isHeld();
        }

        /** Waits for the commits of earlier transactions, like for the lock. */
        void awaitDecision(Chain chain) throws SQLException {
            call(() -> {
                lock.awaitDecision(chain, System.nanoTime() + timeout.toNanos(), cancellation);
                return true;
            });
        }

        private void hold(Duration wanted, Shortcut shortcut) throws SQLException {
            timeout = wanted;
            cancellation = new CompletableFuture<>();
            while (true) {
                try {
                    holdWithin(shortcut);
                    return;
                } catch (SQLException e) {
                    release();
                    if (!isLasting || !Errors.isConflict(e)) {
                        throw e;
                    }
                }
            }
        }

        private void holdWithin(Shortcut shortcut) throws SQLException {
            thread = Thread.currentThread();
            long endNanos = System.nanoTime() + timeout.toNanos();
            boolean hasTurn = equals(current);
            if (!hasTurn) {
                isGranted = false;
                awaitTurn(this, endNanos);
                turns++;
            }
            boolean needsNoRequest = shortcut.tryWithin(hasTurn, endNanos);
            if (!needsNoRequest) {
                call(() -> {
                    lock.acquire(endNanos, cancellation);
                    return true;
                });
                isGranted = true;
            }
            touch();
        }

        /** Ends a wait for the lock. Called by any thread. */
        void cancel() {
            cancellation.complete(true);
            locked(mayBeFirst::signal);
        }

        /** Makes a call to the cluster, during which no other transaction of this process takes the lock away. */
        <T> T call(Backend.Call<T> call) throws SQLException {
            isCalling = true;
            try {
                return call.run();
            } finally {
                usedNanos = System.nanoTime();
                isCalling = false;
            }
        }

        /** Notes that the transaction is active, and renews its lease if that is due. Never blocks. */
        void touch() {
            if (equals(current)) {
                long nowNanos = System.nanoTime();
                usedNanos = nowNanos;
                if (!lock.isWithinLease()) {
                    hasLapsed = true;
                }
                lock.renewIfDue(nowNanos);
            }
        }

        void noteWrites(boolean areUncommitted) {
            hasWrites = areUncommitted;
        }

        /**
         * Sends a commit, and gives the next transaction its turn. While another member waits, the commits of one turn
         * travel together, so that the lock can move on after a single round trip.
         *
         * @return see {@link PendingCommits#add}
         */
        CompletableFuture<Boolean> send(Proposal proposal) {
            CompletableFuture<Boolean> decision;
            boolean isHeldBack;
            mutex.lock();
            try {
                boolean endsTurn = equals(current) && !isLasting;
                Afterwards afterwards = endsTurn ? lock.afterTransaction(!waiting.isEmpty()) : Afterwards.KEEP;
                isHeldBack = endsTurn && afterwards == Afterwards.KEEP && lock.isWantedByOthers();
                decision = lock.commit(proposal, afterwards);
                if (endsTurn) {
                    endTurn();
                }
            } finally {
                mutex.unlock();
            }
            if (isHeldBack) {
                Waits.awaitBriefly(decision, MAX_HOLD_BACK);
            }
            if (!decision.isDone()) {
                pending.flush();
            }
            return decision;
        }

        /** Ends the transaction's turn, if it still has it. Otherwise its commit may have failed to release the lock. */
        void release() {
            if (turns == 0) {
                return;
            }
            locked(() -> {
                if (!equals(current)) {
                    releaseIfUnused();
                    return;
                }
                if (lock.afterTransaction(!waiting.isEmpty()) != Afterwards.KEEP) {
                    lock.release();
                }
                endTurn();
            });
        }
    }

    private void locked(Runnable action) {
        mutex.lock();
        try {
            action.run();
        } finally {
            mutex.unlock();
        }
    }

    private void awaitTurn(Claim claim, long endNanos) throws SQLException {
        mutex.lock();
        try {
            Claim holder = current;
            if (holder != null && holder.thread.equals(claim.thread) && !holder.isCalling) {
                takeFromOwnThread(holder, claim);
                return;
            }
            waiting.add(claim);
            while (nanosUntilTurn(claim) > 0) {
                if (claim.cancellation.isDone()) {
                    throw Errors.cancelledWait();
                }
                lock.requireTime(endNanos);
                long unused =
                        claim.mayBeFirst.awaitNanos(Math.min(nanosUntilTurn(claim), endNanos - System.nanoTime()));
            }
            claim.usedNanos = System.nanoTime();
            current = claim;
        } catch (InterruptedException e) {
            throw Errors.interrupted("the write lock", e);
        } finally {
            waiting.remove(claim);
            signalFirst();
            releaseIfUnused();
            mutex.unlock();
        }
    }

    /**
     * The holder cannot continue while its own thread waits. If it has only read, it can give up the lock, and check
     * its reads later. Hibernate's generators of ids need that.
     */
    private void takeFromOwnThread(Claim holder, Claim claim) throws SQLException {
        if (holder.hasWrites) {
            throw new SQLException(
                    "The database is locked by another connection's open transaction on this same thread,"
                            + " so waiting would never end. Commit that transaction first, or use its connection.",
                    "55006",
                    Codes.SQLITE_BUSY);
        }
        claim.usedNanos = System.nanoTime();
        current = claim;
    }

    /** Returns how long a waiting transaction must wait at least, unless it is signalled. */
    private long nanosUntilTurn(Claim claim) {
        Claim holder = current;
        if (!claim.equals(waiting.peek())) {
            return Long.MAX_VALUE;
        }
        if (holder == null) {
            return 0;
        }
        return lock.lease.toNanos() - (holder.isCalling ? 0 : System.nanoTime() - holder.usedNanos);
    }

    private void endTurn() {
        current = null;
        idleSinceNanos = System.nanoTime();
        signalFirst();
        releaseIfUnused();
    }

    private void signalFirst() {
        Claim first = waiting.peek();
        if (first != null) {
            first.mayBeFirst.signal();
        }
    }

    /** Called on the state machine thread, when another member or a handler may have asked for the lock. */
    void onLockChange() {
        if (lock.isHeld() && lock.isWantedByOthers()) {
            locked(this::releaseIfUnused);
        }
    }

    /** Without a transaction, the member keeps the lock only briefly, and only until another asks for it. */
    private void releaseIfUnused() {
        if (current != null || !waiting.isEmpty()) {
            return;
        }
        long leftNanos = idleSinceNanos + MAX_IDLE_NANOS - System.nanoTime();
        if (leftNanos <= 0 || !lock.hasTicket() || (lock.isHeld() && lock.isWantedByOthers())) {
            lock.release();
        } else if (!hasIdleTimer) {
            hasIdleTimer = true;
            CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS, this::locked)
                    .execute(this::onIdleTimer);
        }
    }

    private void onIdleTimer() {
        hasIdleTimer = false;
        releaseIfUnused();
    }
}
