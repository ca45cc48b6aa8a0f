package dev.pando.runtime.append;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Applies back-pressure by limiting the bytes of pending appends. An append of any size is admitted when nothing else
 * is pending. Releasing happens for every append, so it takes no lock unless a caller is waiting. Thread-safe.
 */
public final class PendingBytesLimiter {
    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    /** The number of waiting callers. Written while holding this object's lock. */
    private volatile int waiting;

    private volatile boolean closed;

    public PendingBytesLimiter(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reserves the bytes if they fit, or if the limiter is closed. */
    public boolean take(int wanted) {
        while (true) {
            long now = bytes.get();
            if (!fits(now, wanted)) {
                return false;
            }
            if (bytes.compareAndSet(now, now + wanted)) {
                return true;
            }
        }
    }

    private boolean fits(long now, int wanted) {
        return closed || now == 0 || now + wanted <= maxBytes;
    }

    void giveBack(int given) {
        bytes.addAndGet(-given);
        if (waiting > 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    public long pendingBytes() {
        return bytes.get();
    }

    public long maxBytes() {
        return maxBytes;
    }

    /**
     * Waits until the bytes seem to fit.
     *
     * @return false on timeout
     */
    public synchronized boolean await(int wanted, long deadlineNanos) throws InterruptedException {
        waiting++;
        try {
            while (!fits(bytes.get(), wanted)) {
                long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                if (leftMs <= 0) {
                    return false;
                }
                wait(leftMs);
            }
            return true;
        } finally {
            waiting--;
        }
    }

    /** Admits all callers from now on, so that they go on to learn that the log is closed. */
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
