package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares a member's one writing connection. The state machine thread evaluates and applies on it. In between,
 * application threads borrow it, one statement at a time. What they leave there is a <i>draft</i>, which is rolled back
 * whenever another thread needs the connection. Thread-safe.
 */
public final class SharedWriter {
    private final RecordedDatabase database;

    /** Guards the database. It is fair, so that a long transaction lets the state machine thread in. */
    private final ReentrantLock mutex = new ReentrantLock(true);

    private final Condition isFree = mutex.newCondition();

    /** The transaction whose draft is in the connection; null if there is none. Guarded by the mutex. */
    private @Nullable Drafter drafter;

    /**
     * Whether the state machine thread has a batch in the connection. It cannot hold the mutex instead, because another
     * thread ends the batch if a handler is abandoned. Changed under the mutex.
     */
    private volatile boolean isReserved;

    private volatile boolean isClosed;

    /** Work on the writing connection. */
    public interface Loan<T> {
        /** @param hasDraft whether the borrower's draft is still in the connection */
        T run(RecordedDatabase database, boolean hasDraft) throws SQLException;
    }

    SharedWriter(RecordedDatabase database) {
        this.database = database;
    }

    // Application threads

    public boolean isClosed() {
        return isClosed;
    }

    /** Lends out the connection. Returns an empty value if the store is closed. Any failure drops the draft. */
    public <T> Optional<T> lendTo(Drafter borrower, Loan<T> loan) throws SQLException {
        mutex.lock();
        try {
            while (isReserved && !isClosed) {
                isFree.awaitUninterruptibly();
            }
            return isClosed ? Optional.empty() : Optional.of(run(borrower, loan));
        } finally {
            mutex.unlock();
        }
    }

    private <T> T run(Drafter borrower, Loan<T> loan) throws SQLException {
        boolean hasDraft = borrower.equals(drafter);
        if (!hasDraft) {
            dropDraft();
        }
        drafter = null;
        try {
            T result = loan.run(database, hasDraft);
            drafter = borrower;
            return result;
        } catch (SQLException | RuntimeException | Error e) {
            database.rollBack();
            throw e;
        }
    }

    /** Rolls back a transaction's draft, if it is still in the connection. */
    public void discard(Drafter ended) {
        locked(() -> {
            if (ended.equals(drafter) && !isClosed) {
                drafter = null;
                database.rollBack();
            }
            return true;
        });
    }

    private void dropDraft() {
        Drafter dropped = drafter;
        if (dropped != null) {
            drafter = null;
            try {
                dropped.beforeDrop();
            } finally {
                database.rollBack();
            }
        }
    }

    // The state machine thread

    /** Runs work that a draft does not disturb. */
    <T extends @Nullable Object> T locked(Supplier<T> work) {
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
            locked(() -> {
                dropDraft();
                isReserved = true;
                return true;
            });
        }
        return database;
    }

    /** After a failure, the connection stays reserved instead, so that no draft builds on half a commit. */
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
