package dev.pando.jdbc.internal.connection;

import dev.pando.RaftException;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.WriteLock;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.internal.jdbc.Backend;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Gives the write lock to one of this process's transactions at a time. The transactions wait here in order, and the
 * first requests the replicated lock for the process. Only a transaction's own calls renew its lease, so a stalled
 * thread loses the lock just as a dead process does. Thread-safe.
 */
final class LockQueue {
    private static final int RENEWALS_PER_LEASE = 3;

    final String owner;

    private final ServiceClient client;
    final Duration lease;

    /** Returns the lock as far as this member has applied the log. */
    private final Supplier<WriteLock> applied;

    private final ReentrantLock mutex = new ReentrantLock();

    /** Guarded by the mutex. */
    private final Deque<Claim> waiting = new ArrayDeque<>();

    /** The transaction whose turn it is; null if there is none. Changed under the mutex. */
    private volatile @Nullable Claim current;

    LockQueue(ServiceClient client, String owner, Duration lease, Supplier<WriteLock> applied) {
        this.client = client;
        this.owner = owner;
        this.lease = lease;
        this.applied = applied;
    }

    /** One transaction's claim to the lock. One thread uses it at a time. */
    final class Claim {
        private final Condition mayBeFirst = mutex.newCondition();
        private volatile Thread thread = Thread.currentThread();
        private volatile long usedNanos = System.nanoTime();

        /** Whether the transaction waits for the cluster, and so is not stalled. */
        private volatile boolean isCalling;

        private volatile boolean hasWrites;

        /** Whether the replicated lock was granted during this turn. */
        private boolean isGranted;

        private long renewedNanos;

        /** Completes if the application cancels the statement that waits for the lock. */
        private volatile CompletableFuture<Boolean> cancellation = new CompletableFuture<>();

        /**
         * Returns once the transaction has the lock. The local store then has all commits before the grant.
         *
         * @param outwaitsOthers whether the timeout applies only to the cluster's responses, and not to other holders
         */
        void hold(Duration timeout, boolean outwaitsOthers) throws SQLException {
            cancellation = new CompletableFuture<>();
            while (true) {
                try {
                    hold(timeout);
                    return;
                } catch (SQLTransactionRollbackException e) {
                    if (!outwaitsOthers || !Errors.isConflict(e)) {
                        throw e;
                    }
                }
            }
        }

        private void hold(Duration timeout) throws SQLException {
            thread = Thread.currentThread();
            long endNanos = System.nanoTime() + timeout.toNanos();
            try {
                if (!equals(current)) {
                    isGranted = false;
                    awaitTurn(this, endNanos);
                }
                if (!isGranted || !applied.get().holder().equals(owner)) {
                    call(() -> acquire(endNanos));
                }
                touch();
            } catch (SQLException e) {
                release();
                throw e;
            }
        }

        private boolean acquire(long endNanos) throws SQLException {
            try {
                while (!isGrantedWithinLease(endNanos)) {
                    requireNotCancelled();
                    requireTime(endNanos);
                }
            } catch (RaftException e) {
                requireTime(endNanos, e);
            }
            isGranted = true;
            return true;
        }

        /** A later request removes the holder if its lease has expired by then. */
        private boolean isGrantedWithinLease(long endNanos) throws SQLException {
            renewedNanos = System.nanoTime();
            DriverService.Turn turn = client.submit(request(), until(endNanos));
            if (turn.holder().equals(owner)) {
                return true;
            }
            Duration leaseLeft = Duration.ofMillis(Math.max(1, turn.remainingMs()));
            Duration wait = Collections.min(List.of(leaseLeft, until(endNanos)));
            return awaitChange(turn.holder(), wait).equals(owner);
        }

        /** Returns the holder once it is this process, or once another request is worthwhile. */
        private String awaitChange(String known, Duration wait) throws SQLException {
            // A turn of the handlers has a shorter lease than the one for which this process waits.
            Predicate<String> isNews = holder -> holder.isEmpty()
                    || holder.equals(owner)
                    || (WriteLock.areHandlers(holder) && !WriteLock.areHandlers(known));
            CompletableFuture<Optional<String>> change = client.awaitAsync(new DriverService.Holder(), isNews, wait);
            try {
                CompletableFuture.anyOf(change, cancellation).get();
                return change.getNow(Optional.empty()).orElse("");
            } catch (InterruptedException e) {
                throw interrupted(e);
            } catch (ExecutionException | CompletionException e) {
                throw Errors.unavailable(new IllegalStateException(e.getMessage(), e.getCause()));
            } finally {
                change.cancel(false);
            }
        }

        /** Ends a wait for the lock. Called by any thread. */
        void cancel() {
            cancellation.complete(true);
            mutex.lock();
            try {
                mayBeFirst.signal();
            } finally {
                mutex.unlock();
            }
        }

        private void requireNotCancelled() throws SQLException {
            if (cancellation.isDone()) {
                throw new SQLException("The statement was cancelled while it waited for the write lock.", "57014");
            }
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
            long nowNanos = System.nanoTime();
            usedNanos = nowNanos;
            if (isGranted && equals(current) && nowNanos - renewedNanos > lease.toNanos() / RENEWALS_PER_LEASE) {
                renewedNanos = nowNanos;
                CompletableFuture<?> unused = client.submitAsync(request()); // the commit notices a lost lock
            }
        }

        void noteWrites(boolean areUncommitted) {
            hasWrites = areUncommitted;
        }

        /** Notes that the leader has rejected a commit, so that the lock must be requested again. */
        void noteLoss() {
            isGranted = false;
        }

        /** Gives up the lock, if the transaction still has its turn. */
        void release() {
            endTurn(this, /* unlocks= */ true);
        }

        /** Like {@link #release}, after a commit has released the replicated lock. */
        void releaseAfterCommit() {
            endTurn(this, /* unlocks= */ false);
        }
    }

    private DriverService.Lock request() {
        return new DriverService.Lock(owner, lease.toMillis());
    }

    private static Duration until(long endNanos) {
        return Duration.ofNanos(Math.max(TimeUnit.MILLISECONDS.toNanos(1), endNanos - System.nanoTime()));
    }

    private void requireTime(long endNanos) throws SQLException {
        if (endNanos - System.nanoTime() <= 0) {
            throw Errors.conflict("The database is locked by " + describeHolder() + ", and busy_timeout has passed.");
        }
    }

    private String describeHolder() {
        String member = applied.get().holdingMember();
        return member.isEmpty() ? "other writers" : "a transaction on " + member;
    }

    private void requireTime(long endNanos, RaftException failure) throws SQLException {
        String holder = applied.get().holder();
        boolean isHeldByAnother = !holder.isEmpty() && !holder.equals(owner);
        if (isHeldByAnother) {
            requireTime(endNanos);
        }
        throw Errors.unavailable(
                "The transaction changed nothing, because its member cannot reach a majority or has stopped.", failure);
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
                claim.requireNotCancelled();
                requireTime(endNanos);
                long unused =
                        claim.mayBeFirst.awaitNanos(Math.min(nanosUntilTurn(claim), endNanos - System.nanoTime()));
            }
            claim.usedNanos = System.nanoTime();
            current = claim;
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            waiting.remove(claim);
            signalFirst();
            mutex.unlock();
        }
    }

    private static SQLException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new SQLException("The thread was interrupted while it waited for the write lock.", "57014", cause);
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
        return lease.toNanos() - (holder.isCalling ? 0 : System.nanoTime() - holder.usedNanos);
    }

    private void endTurn(Claim claim, boolean unlocks) {
        mutex.lock();
        try {
            if (!claim.equals(current)) {
                return;
            }
            if (unlocks) { // under the mutex, so that it precedes the next transaction's request
                CompletableFuture<?> unused = client.submitAsync(new DriverService.Unlock(owner));
            }
            current = null;
            signalFirst();
        } finally {
            mutex.unlock();
        }
    }

    private void signalFirst() {
        Claim first = waiting.peek();
        if (first != null) {
            first.mayBeFirst.signal();
        }
    }
}
