package dev.pando.client.append;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Applies back-pressure by limiting the count and bytes of pending payloads. Callers wait in arrival order, so small
 * payloads cannot starve a large one. A payload of any size is admitted when nothing else is pending. Thread-safe.
 */
public final class ClientAppendLimiter {
    private final int maxCount;
    private final long maxBytes;

    /** Held by the caller that is next in line. */
    private final ReentrantLock turnstile = new ReentrantLock(true);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Guarded by lock.
    private int count;
    private long bytes;
    private boolean closed;
    private boolean isCallerWaiting;

    public ClientAppendLimiter(int maxCount, long maxBytes) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
    }

    /** @return false if the limiter is closed */
    public boolean acquire(long size, long timeoutNanos) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + timeoutNanos;
        if (!turnstile.tryLock(timeoutNanos, TimeUnit.NANOSECONDS)) {
            throw new TimeoutException();
        }
        try {
            lock.lockInterruptibly();
            try {
                while (!closed && !fits(size)) {
                    isCallerWaiting = true;
                    if (changed.awaitNanos(deadline - System.nanoTime()) <= 0) {
                        throw new TimeoutException();
                    }
                }
                add(size);
                return !closed;
            } finally {
                isCallerWaiting = false;
                lock.unlock();
            }
        } finally {
            turnstile.unlock();
        }
    }

    /** Acquires capacity if it is available now, no caller waits for it, and the limiter is open. */
    public boolean tryAcquire(long size) {
        lock.lock();
        try {
            boolean isTaken = !closed && !isCallerWaiting && fits(size);
            if (isTaken) {
                add(size);
            }
            return isTaken;
        } finally {
            lock.unlock();
        }
    }

    /** Acquires capacity even beyond the limits, for callers that would deadlock if they waited. */
    public void forceAcquire(long size) {
        lock.lock();
        try {
            add(size);
        } finally {
            lock.unlock();
        }
    }

    public void release(long size) {
        lock.lock();
        try {
            count--;
            bytes -= size;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Wakes all waiting callers. */
    public void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private boolean fits(long size) {
        return count == 0 || (count < maxCount && bytes + size <= maxBytes);
    }

    private void add(long size) {
        count++;
        bytes += size;
    }
}
