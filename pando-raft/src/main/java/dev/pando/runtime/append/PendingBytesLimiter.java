package dev.pando.runtime.append;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How many bytes of appends may be pending at once (D10). One that is alone goes in however large it is. To give back takes no lock, unless
 * somebody waits for room: it is done with each append. Thread-safe.
 */
public final class PendingBytesLimiter {
    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    /** Who waits. Written holding this. */
    private volatile int waiting;

    private volatile boolean closed;

    public PendingBytesLimiter(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Takes so many bytes if there is room for them, or nobody needs any more. */
    public boolean take(int wanted) {
        while (true) {
            long now = bytes.get();
            if (!hasRoom(now, wanted)) {
                return false;
            }
            if (bytes.compareAndSet(now, now + wanted)) {
                return true;
            }
        }
    }

    private boolean hasRoom(long now, int wanted) {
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
     * Waits until there seems to be room for so many bytes.
     *
     * @return false if there was none in time
     */
    public synchronized boolean await(int wanted, long deadlineNanos) throws InterruptedException {
        waiting++;
        try {
            while (!hasRoom(bytes.get(), wanted)) {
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

    /** There is room for all from now on: whoever comes is told that the log is closed. */
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
