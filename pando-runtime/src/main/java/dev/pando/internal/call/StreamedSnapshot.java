package dev.pando.internal.call;

import dev.pando.ClosedException;
import dev.pando.Snapshot;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** A snapshot whose events are read once, on demand, by the calling thread. Any thread may close it. */
public abstract class StreamedSnapshot implements Snapshot {
    private boolean isTaken;
    private volatile boolean isClosed;

    protected interface EventSource {
        /** Returns the next event, or null after the last. */
        byte @Nullable [] read();
    }

    /** Starts to read the events. Returns null if the snapshot holds the data of state machines instead. */
    protected abstract @Nullable EventSource openEvents();

    /** Frees the file or the connection. May be called more than once. */
    protected abstract void release();

    @Override
    public final Iterator<byte[]> iterator() {
        checkOpen();
        if (isTaken) {
            throw new IllegalStateException("A snapshot can be iterated only once. Open it again.");
        }
        isTaken = true;
        EventSource source = openEvents();
        if (source == null) {
            throw new IllegalStateException(
                    "The snapshot holds state machine data, which only the state machines can read.");
        }
        return new Events(source);
    }

    protected final void checkOpen() {
        if (isClosed) {
            throw new ClosedException("The snapshot is closed. Open it again.");
        }
    }

    @Override
    public final void close() {
        isClosed = true;
        release();
    }

    private final class Events implements Iterator<byte[]> {
        private final EventSource source;
        private byte @Nullable [] ahead;
        private boolean isExhausted;

        Events(EventSource source) {
            this.source = source;
        }

        @Override
        public boolean hasNext() {
            if (ahead == null && !isExhausted) {
                checkOpen();
                ahead = source.read();
                isExhausted = ahead == null;
            }
            return ahead != null;
        }

        @Override
        public byte[] next() {
            byte[] event = hasNext() ? ahead : null;
            if (event == null) {
                throw new NoSuchElementException("The snapshot has no more events.");
            }
            ahead = null;
            return event;
        }
    }
}
