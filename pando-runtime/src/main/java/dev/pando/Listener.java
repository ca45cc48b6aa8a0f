package dev.pando;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * A blocking stream of committed entries, in log order. Only one thread may consume it; any thread may call
 * {@link #close}.
 *
 * @apiNote Application API.
 */
public interface Listener extends Iterable<Entry>, AutoCloseable {

    /**
     * Waits for the next entry and returns it.
     *
     * @throws CompactedException if the next entry was compacted and replaced by a snapshot
     * @throws ClosedException if the listener or its member is closed; if the member failed, that failure is the cause
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set); no entry is
     *     lost
     */
    Entry next();

    /** Waits up to the timeout for the next entry, and returns empty if none arrives. Throws like {@link #next}. */
    Optional<Entry> poll(Duration timeout);

    /**
     * Returns an iterator that blocks until an entry is available. The iteration ends when the listener is closed;
     * other errors are thrown as by {@link #next}.
     */
    @Override
    Iterator<Entry> iterator();

    /** Closes the listener and discards buffered entries. */
    @Override
    void close();
}
