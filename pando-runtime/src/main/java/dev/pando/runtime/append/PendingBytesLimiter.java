package dev.pando.runtime.append;

import dev.pando.internal.call.BlockingGuard;
import dev.pando.runtime.env.BudgetShare;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Applies back-pressure by limiting the bytes of pending appends. An append of any size is admitted when nothing else
 * is pending. Releasing happens for every append, so it takes no lock unless a caller is waiting. Thread-safe.
 *
 * <p>At the limit, blocking calls wait, and are admitted before asynchronous calls: see {@link #hasWaiters}.
 */
public final class PendingBytesLimiter {
    private final long maxBytes;
    private final BudgetShare budget;
    private final BlockingGuard guard;
    private final AtomicLong bytes = new AtomicLong();

    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();

    /** The number of waiting callers. Written while holding the lock. */
    private volatile int waiting;

    private volatile boolean closed;

    public PendingBytesLimiter(long maxBytes) {
        this(maxBytes, BudgetShare.UNLIMITED, BlockingGuard.NONE);
    }

    /** @param guard guards the appends' futures, which have no field of their own for it */
    public PendingBytesLimiter(long maxBytes, BudgetShare budget, BlockingGuard guard) {
        this.maxBytes = maxBytes;
        this.budget = budget;
        this.guard = guard;
    }

    BlockingGuard guard() {
        return guard;
    }

    /** Reserves the bytes if they fit, or if the limiter is closed. */
    public boolean tryAcquire(int size) {
        while (true) {
            long pending = bytes.get();
            if (!fits(pending, size)) {
                return false;
            }
            if (bytes.compareAndSet(pending, pending + size)) {
                budget.changed(pending, pending + size);
                return true;
            }
        }
    }

    private boolean fits(long pending, int size) {
        return closed || pending == 0 || pending + size <= maxBytes();
    }

    void release(int size) {
        long pending = bytes.getAndAdd(-size);
        budget.changed(pending, pending - size);
        if (waiting > 0) {
            wakeWaiters();
        }
    }

    private void wakeWaiters() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether a caller is blocked, which asynchronous callers would starve if they took the capacity. */
    public boolean hasWaiters() {
        return waiting > 0;
    }

    public long pendingBytes() {
        return bytes.get();
    }

    /** The current limit, which on a host depends on what the other replicas hold. */
    public long maxBytes() {
        return budget.limit(maxBytes);
    }

    /**
     * Waits until the bytes seem to fit.
     *
     * @return false on timeout
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // the lock is held
    public boolean await(int size, long deadlineNanos) throws InterruptedException {
        lock.lock();
        try {
            waiting++;
            while (!fits(bytes.get(), size)) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    return false;
                }
                changed.awaitNanos(leftNanos);
            }
            return true;
        } finally {
            waiting--;
            lock.unlock();
        }
    }

    /** Admits all callers from now on, so that they go on to learn that the log is closed. */
    public void close() {
        closed = true;
        wakeWaiters();
    }
}
