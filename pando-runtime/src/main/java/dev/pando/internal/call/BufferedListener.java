package dev.pando.internal.call;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.InterruptedOperationException;
import dev.pando.Listener;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A blocking {@link Listener}: a buffer between the event loop that delivers committed entries and the consumer's
 * thread. Flow control bounds the buffer: its {@link Source} may send only as many bytes as it was granted (its
 * credit), and the bytes of consumed entries are granted again.
 */
public final class BufferedListener implements Listener {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Options options;
    private final Source source;

    // Guarded by lock.
    private final ArrayDeque<Entry> buffer = new ArrayDeque<>();
    private long owedCredit;
    private boolean closed;
    private BlockingGuard guard = BlockingGuard.NONE;

    /** How the stream ended, or null while more entries may arrive. */
    private @Nullable End end;

    /**
     * The settings in which a member's listener and a client's differ.
     *
     * @param bufferBytes how many bytes of entries to buffer
     * @param creditThresholdBytes how many consumed bytes to accumulate before returning them as credit
     * @param creditsWhenEmpty whether to return credit below the threshold as soon as the buffer is empty
     * @param checksInterruptFirst whether an interrupted consumer gets an exception even if it would not have to wait
     */
    public record Options(
            long bufferBytes, long creditThresholdBytes, boolean creditsWhenEmpty, boolean checksInterruptFirst) {}

    /** @param exception creates the exception on the consumer's thread, so that it has the consumer's stack */
    private record End(boolean isFailure, Supplier<RaftException> exception) {}

    /** Supplies the entries. Called on the consumer's thread; must not block. */
    public interface Source {
        /** Allows the source to send this many more bytes. */
        void credit(long bytes);

        /** Stops the source: the listener was closed. */
        void close();
    }

    /** Creates a listener for a member in this process, to which returning credit is cheap. */
    public BufferedListener(int bufferBytes, Source source) {
        this(new Options(bufferBytes, bufferBytes / 2, true, false), source);
    }

    /** Creates a listener that has granted no credit yet. */
    public BufferedListener(Options options, Source source) {
        this.options = options;
        this.source = source;
    }

    /** Sets the guard that a read must pass if it has to wait, and returns this listener. */
    public BufferedListener guardedBy(BlockingGuard newGuard) {
        lock.lock();
        try {
            guard = newGuard;
        } finally {
            lock.unlock();
        }
        return this;
    }

    public void grantInitialCredit() {
        source.credit(options.bufferBytes());
    }

    /** Buffers entries, which must fit into the granted credit. Never blocks. */
    public void accept(List<Entry> entries) {
        lock.lock();
        try {
            if (!closed) {
                buffer.addAll(entries);
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends the stream of a member in this process. The cause is null if all requested entries were delivered. */
    public void end(@Nullable Throwable cause) {
        if (cause == null) {
            complete(() -> new ClosedException("The listener has reached the end of the requested entries."));
        } else if (cause instanceof CompactedException compacted) {
            fail(() -> new CompactedException(
                    String.valueOf(compacted.getMessage()), compacted.snapshotIndex(), compacted.firstIndex()));
        } else {
            fail(() -> Failures.closed("The listener's member has stopped.", cause));
        }
    }

    /** Ends the stream normally. After the last buffered entry, iteration ends and only {@link #next} throws. */
    public void complete(Supplier<RaftException> exception) {
        endOnce(new End(false, exception));
    }

    /** Ends the stream with an error, which every read throws after the last buffered entry. */
    public void fail(Supplier<RaftException> exception) {
        endOnce(new End(true, exception));
    }

    private void endOnce(End how) {
        lock.lock();
        try {
            if (end == null) {
                end = how;
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the stream has ended and all buffered entries were consumed. */
    public boolean hasEnded() {
        lock.lock();
        try {
            return end != null && buffer.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Entry next() {
        return Objects.requireNonNull(await(Long.MAX_VALUE, true));
    }

    @Override
    public Optional<Entry> poll(Duration timeout) {
        return Optional.ofNullable(
                await(TimeUnit.NANOSECONDS.convert(Objects.requireNonNull(timeout, "timeout")), false));
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Iterator<>() {
            private @Nullable Entry lookahead;

            @Override
            public boolean hasNext() {
                if (lookahead == null) {
                    lookahead = isClosed() ? null : awaitUnlessClosed();
                }
                return lookahead != null;
            }

            @Override
            public Entry next() {
                Entry entry = hasNext() ? lookahead : null;
                if (entry == null) {
                    throw new NoSuchElementException(
                            isClosed() ? "The listener is closed." : "The entry stream has ended.");
                }
                lookahead = null;
                return entry;
            }
        };
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            buffer.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        source.close();
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Entry awaitUnlessClosed() {
        try {
            return await(Long.MAX_VALUE, false);
        } catch (ClosedException e) {
            if (isClosed()) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the next entry, or null on timeout and, unless {@code throwsAtEnd}, at the normal end of the stream. */
    private @Nullable Entry await(long timeoutNanos, boolean throwsAtEnd) {
        Entry entry;
        long credit = 0;
        lock.lock();
        try {
            if (options.checksInterruptFirst() && Thread.interrupted()) {
                throw new InterruptedException();
            }
            long leftNanos = timeoutNanos;
            while (buffer.isEmpty() && !closed && end == null && leftNanos > 0) {
                guard.check();
                leftNanos = changed.awaitNanos(leftNanos);
            }
            if (closed) {
                throw new ClosedException("The listener is closed.");
            }
            entry = buffer.poll();
            if (entry == null) {
                if (end != null && (end.isFailure() || throwsAtEnd)) {
                    throw end.exception().get();
                }
                return null;
            }
            owedCredit += entry.encoded().length();
            if (owedCredit >= options.creditThresholdBytes() || (options.creditsWhenEmpty() && buffer.isEmpty())) {
                credit = owedCredit;
                owedCredit = 0;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedOperationException(
                    "Interrupted while waiting for an entry. No entry is lost; call again to continue.", e);
        } finally {
            lock.unlock();
        }
        if (credit > 0) {
            source.credit(credit);
        }
        return entry;
    }
}
