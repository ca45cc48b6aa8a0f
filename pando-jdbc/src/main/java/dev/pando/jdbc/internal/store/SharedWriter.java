package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares a member's one writing connection. The state machine thread evaluates and applies on it. In between,
 * application threads borrow it, one statement at a time. What they leave there is a <i>draft</i>, which is rolled back
 * whenever another thread needs the connection. Beneath the draft lie the member's pending commits, which are repeated
 * after such a rollback. Thread-safe.
 */
public final class SharedWriter {
    /** How often a waiting transaction checks whether its call has been stopped. */
    private static final long POLL_MS = 50;

    private final RecordedDatabase database;
    private final Supplier<Head> applied;

    /** Guards the database. It is fair, so that a long transaction lets the state machine thread in. */
    private final ReentrantLock mutex = new ReentrantLock(true);

    private final Condition isFree = mutex.newCondition();

    /** The transaction whose draft is in the connection; null if there is none. Changed under the mutex. */
    private volatile @Nullable Drafter drafter;

    /** The state beneath any draft; null if no application thread has left anything. Guarded by the mutex. */
    private @Nullable Head base;

    /** Whether the {@link #base} is what the leader has verified, and no thread has used it since. Guarded by the mutex. */
    private boolean isBaseVerified;

    /**
     * Whether the state machine thread has a batch in the connection. It cannot hold the mutex instead, because another
     * thread ends the batch if a handler is abandoned. Changed under the mutex.
     */
    private volatile boolean isReserved;

    /** Whether the state machine thread waits for the connection. */
    private volatile boolean isWanted;

    private volatile boolean isClosed;

    /** Work on the writing connection. */
    public interface Loan<T> {
        /**
         * @param beneath what the connection holds beneath the draft
         * @param hasDraft whether the borrower's draft is still in the connection, and on that same state
         */
        T run(RecordedDatabase database, Chain beneath, boolean hasDraft) throws SQLException;
    }

    SharedWriter(RecordedDatabase database, Supplier<Head> applied) {
        this.applied = applied;
        this.database = database;
    }

    // Application threads

    public boolean isClosed() {
        return isClosed;
    }

    /** Returns whether a borrower should stop its statement, because the member has changes to apply. */
    public boolean isWanted() {
        return isWanted;
    }

    /** Lends out the connection. Returns an empty value if the store is closed. Any failure drops the draft. */
    public <T> Optional<T> lendTo(Drafter borrower, Chain wanted, Loan<T> loan) throws SQLException {
        awaitConnection(borrower);
        try {
            if (isClosed) {
                return Optional.empty();
            }
            return Optional.of(run(borrower, Chain.of(applied.get(), wanted.commits()), loan));
        } finally {
            mutex.unlock();
        }
    }

    /** Returns with the mutex, once the state machine thread does not use the connection. Interrupts are postponed. */
    private void awaitConnection(Drafter borrower) throws SQLException {
        long startNanos = System.nanoTime();
        boolean wasInterrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    boolean hasConnection = tryToTake();
                    if (hasConnection) {
                        return;
                    }
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
                borrower.whileWaiting(System.nanoTime() - startNanos);
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean tryToTake() throws InterruptedException {
        boolean isLocked = mutex.tryLock(POLL_MS, TimeUnit.MILLISECONDS);
        if (!isLocked) {
            return false;
        }
        boolean isAvailable = false;
        try {
            long leftNanos = TimeUnit.MILLISECONDS.toNanos(POLL_MS);
            while (isReserved && !isClosed && leftNanos > 0) {
                leftNanos = isFree.awaitNanos(leftNanos);
            }
            isAvailable = !isReserved || isClosed;
            return isAvailable;
        } finally {
            if (!isAvailable) {
                mutex.unlock();
            }
        }
    }

    private <T> T run(Drafter borrower, Chain chain, Loan<T> loan) throws SQLException {
        isBaseVerified = false;
        boolean hasBase = chain.tip().equals(base);
        boolean hasDraft = hasBase && borrower.equals(drafter);
        if (!hasDraft && (!hasBase || drafter != null)) {
            clear();
        }
        drafter = borrower;
        try {
            if (base == null) {
                base = chain.tip();
                chain.commits().forEach(pending -> repeat(pending.commit()));
            }
            T result = loan.run(database, chain, hasDraft);
            database.requireUnedited(); // the draft may have waited for another program's transaction
            return result;
        } catch (SQLException | RuntimeException | Error e) {
            drafter = null;
            clear();
            throw e;
        }
    }

    private void repeat(DriverService.Commit commit) {
        database.repeat(commit.changes(), commit.dateMs());
    }

    /** Notes that the draft has become a pending commit, on which the next draft can build. Called during a loan. */
    public void keepAs(Head head) {
        drafter = null;
        base = head;
    }

    /** Rolls back a transaction's draft, if it is still in the connection. Otherwise returns without blocking. */
    public void discard(Drafter ended) {
        if (!ended.equals(drafter)) {
            return;
        }
        locked(() -> {
            if (ended.equals(drafter) && !isClosed) {
                drafter = null;
                clear();
            }
            return true;
        });
    }

    /** Rolls back the draft and the pending commits. */
    private void clear() {
        if (base == null) {
            return;
        }
        Drafter dropped = drafter;
        drafter = null;
        base = null;
        isBaseVerified = false;
        try {
            if (dropped != null) {
                dropped.beforeDrop();
            }
        } finally {
            database.rollBack();
        }
    }

    // The state machine thread

    /** Runs work under the mutex, without rolling back a draft that is in the connection. */
    private <T extends @Nullable Object> T locked(Supplier<T> work) {
        mutex.lock();
        try {
            return work.get();
        } finally {
            mutex.unlock();
        }
    }

    boolean isReserved() {
        return isReserved;
    }

    /** Keeps application threads from the connection until {@link #release}. */
    RecordedDatabase reserve() {
        if (!isReserved) {
            isWanted = true;
            locked(() -> {
                isWanted = false;
                clear();
                isReserved = true;
                return true;
            });
        }
        return database;
    }

    /**
     * Like {@link #reserve}, but lets a borrower finish, and keeps what it has left in the connection. Returns false,
     * and does nothing, if that borrower neither has the connection nor has left anything.
     */
    boolean reserveWith(Drafter borrower) {
        if (!borrower.equals(drafter)) {
            return false;
        }
        return locked(() -> {
            if (!borrower.equals(drafter)) {
                return false;
            }
            drafter = null;
            base = null;
            isReserved = true;
            return true;
        });
    }

    /**
     * Like {@link #reserve}, but keeps the commits that were {@linkplain #releaseVerified left} in the connection.
     * Returns false, and does nothing, if they are gone or a borrower has built on them.
     */
    boolean reserveVerified(Head tip) {
        boolean isLocked = mutex.tryLock(); // a borrower that has the connection is about to use it
        if (!isLocked) {
            return false;
        }
        try {
            boolean isThere = isBaseVerified && tip.equals(base);
            if (isThere) {
                base = null;
                isBaseVerified = false;
                isReserved = true;
            }
            return isThere;
        } finally {
            mutex.unlock();
        }
    }

    /** Like {@link #release}, after an evaluation that has left its commits in the connection. */
    void releaseVerified(Head tip) {
        locked(() -> {
            base = tip;
            isBaseVerified = true;
            release();
            return true;
        });
    }

    /** Reserves the connection, unless that would wait for another thread or roll back its work. */
    void reserveIfUnused() {
        boolean isLocked = mutex.tryLock();
        if (!isLocked) {
            return;
        }
        try {
            if (base == null) {
                isReserved = true;
            }
        } finally {
            mutex.unlock();
        }
    }

    /** Ends the reservation. Not called after a failed batch, so that no draft builds on half a commit. */
    void release() {
        locked(() -> {
            isReserved = false;
            isFree.signalAll();
            return true;
        });
    }

    /** Interrupts a running statement, and ends all loans. */
    void stopLending() {
        isClosed = true;
        locked(() -> {
            drafter = null;
            isFree.signalAll();
            return true;
        });
    }
}
