package dev.pando.client.tail;

import dev.pando.ClosedException;
import dev.pando.Entry;
import dev.pando.InterruptedOperationException;
import dev.pando.Listener;
import dev.pando.core.entry.LogEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The consumer's side of a tail: a blocking buffer of entries. The loop adds entries without blocking. The credit that
 * {@link TailStream} grants to the member bounds the buffer's size, and consumed entries are returned as new credit.
 */
public final class TailBuffer implements Listener {
    /** Consumed bytes are reported in batches of this size, so that one message covers many entries. */
    private static final long CREDIT_BATCH_BYTES = TailStream.BUFFER_BYTES / 4;

    private final LongConsumer taken;
    private final Runnable onClose;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Guarded by lock.
    private final ArrayDeque<LogEntry> entries = new ArrayDeque<>();
    private long takenBytes;
    private boolean isClosed;

    /** Why the stream ended, or null while more entries may arrive. */
    private @Nullable End end;

    /** @param isFailure false if all requested entries were delivered */
    private record End(
            boolean isFailure, String why, @Nullable Throwable cause) {}

    /**
     * @param taken called on the consumer's thread with the number of record bytes consumed
     * @param onClose runs each time the consumer closes the listener
     */
    TailBuffer(LongConsumer taken, Runnable onClose) {
        this.taken = taken;
        this.onClose = onClose;
    }

    /** Adds entries, in order. */
    void put(List<LogEntry> more) {
        lock.lock();
        try {
            if (!isClosed) {
                entries.addAll(more);
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends the stream normally: all requested entries have been added. */
    void complete(String why) {
        end(new End(false, why, null));
    }

    /** Ends the stream with an error. Buffered entries can still be consumed. */
    public void fail(String why, @Nullable Throwable cause) {
        end(new End(true, why, cause));
    }

    @Override
    public Entry next() {
        Entry entry = take(Long.MAX_VALUE);
        if (entry == null) {
            throw ended("The entry stream has ended: ");
        }
        return entry;
    }

    @Override
    public Optional<Entry> poll(Duration timeout) {
        Entry entry = take(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
        if (entry == null && (isClosed() || hasFailed())) {
            throw ended("The entry stream has ended: ");
        }
        return Optional.ofNullable(entry);
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Entries();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            entries.clear();
            if (end == null) {
                end = new End(false, "the listener was closed.", null);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        onClose.run();
    }

    private void end(End how) {
        lock.lock();
        try {
            if (end == null) {
                end = how;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for an entry. Returns null on timeout or at the end of the stream. */
    private @Nullable Entry take(long timeoutNanos) {
        LogEntry entry;
        long credit = 0;
        try {
            lock.lockInterruptibly();
            try {
                entry = await(timeoutNanos);
                if (entry == null) {
                    return null;
                }
                takenBytes += entry.length();
                if (takenBytes >= CREDIT_BATCH_BYTES) {
                    credit = takenBytes;
                    takenBytes = 0;
                }
            } finally {
                lock.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedOperationException(
                    "The thread was interrupted while waiting for an entry; none was lost.", e);
        }
        if (credit > 0) {
            taken.accept(credit);
        }
        return new Entry(entry);
    }

    private @Nullable LogEntry await(long timeoutNanos) throws InterruptedException {
        long leftNanos = timeoutNanos;
        while (entries.isEmpty() && end == null && leftNanos > 0) {
            if (timeoutNanos == Long.MAX_VALUE) {
                changed.await();
            } else {
                leftNanos = changed.awaitNanos(leftNanos);
            }
        }
        return entries.poll();
    }

    /** Returns whether the stream has ended and all buffered entries were consumed. */
    public boolean hasEnded() {
        lock.lock();
        try {
            return end != null && entries.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return isClosed;
        } finally {
            lock.unlock();
        }
    }

    private boolean hasFailed() {
        lock.lock();
        try {
            return end != null && end.isFailure && entries.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    private String whyEnded() {
        lock.lock();
        try {
            return end == null ? "" : end.why;
        } finally {
            lock.unlock();
        }
    }

    private ClosedException ended(String prefix) {
        lock.lock();
        try {
            String message = prefix + (end == null ? "" : end.why);
            return end == null || end.cause == null
                    ? new ClosedException(message)
                    : new ClosedException(message, end.cause);
        } finally {
            lock.unlock();
        }
    }

    /** Ends when all entries are consumed or the listener is closed, and throws if the stream failed. */
    private final class Entries implements Iterator<Entry> {
        private @Nullable Entry ahead;

        @Override
        public boolean hasNext() {
            if (ahead == null) {
                ahead = take(Long.MAX_VALUE);
                if (ahead == null && !isClosed() && hasFailed()) {
                    throw ended("The entry stream ended early: ");
                }
            }
            return ahead != null;
        }

        @Override
        public Entry next() {
            if (!hasNext()) {
                throw new NoSuchElementException("The entry stream has ended: " + whyEnded());
            }
            Entry entry = ahead;
            ahead = null;
            if (entry == null) {
                throw new IllegalStateException("The listener was used by several threads at once; use only one.");
            }
            return entry;
        }
    }
}
