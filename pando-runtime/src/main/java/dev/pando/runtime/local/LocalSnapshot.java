package dev.pando.runtime.local;

import dev.pando.ClosedException;
import dev.pando.Listener;
import dev.pando.Replay;
import dev.pando.Snapshot;
import dev.pando.StorageFailedException;
import dev.pando.internal.Failures;
import dev.pando.internal.format.EmptyState;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The application's read handle for a member's snapshot. Reads run on the calling thread. Not thread-safe. */
final class LocalSnapshot implements Snapshot {
    private final SnapshotStore.Reader reader;
    private final Consumer<CorruptLogException> onCorruption;
    private boolean isTaken;
    private boolean holdsState;
    private volatile boolean isClosed;

    private LocalSnapshot(SnapshotStore.Reader reader, Consumer<CorruptLogException> onCorruption) {
        this.reader = reader;
        this.onCorruption = onCorruption;
    }

    /**
     * Opens the current snapshot; empty if there is none.
     *
     * @param onCorruption called on the reading thread if corruption is found, now or during a later read
     */
    static Optional<LocalSnapshot> open(LogStore store, Consumer<CorruptLogException> onCorruption) {
        try {
            SnapshotStore.Reader reader = store.snapshots().open();
            return reader == null ? Optional.empty() : Optional.of(new LocalSnapshot(reader, onCorruption));
        } catch (IOException e) {
            throw unreadable(e, onCorruption);
        }
    }

    @Override
    public String toString() {
        return "Snapshot[index=" + index() + "]";
    }

    private static StorageFailedException unreadable(IOException e, Consumer<CorruptLogException> onCorruption) {
        if (e instanceof CorruptLogException corruption) {
            onCorruption.accept(corruption);
        }
        return new StorageFailedException(
                "This member's snapshot can't be read: " + Failures.messageOf(e)
                        + " Open it again after the member has repaired it, or read it from another member.",
                e);
    }

    /** Returns whether the snapshot holds a state, even an empty one. Valid once the events have been read. */
    boolean holdsState() {
        return holdsState;
    }

    private void checkOpen() {
        if (isClosed) {
            throw new ClosedException("The snapshot is closed. Open it again.");
        }
    }

    @Override
    public long index() {
        return reader.snapshot().point().index();
    }

    @Override
    public long term() {
        return reader.snapshot().point().term();
    }

    @Override
    public Iterator<byte[]> iterator() {
        checkOpen();
        if (isTaken) {
            throw new IllegalStateException("A snapshot can be iterated only once. Open it again.");
        }
        isTaken = true;
        try {
            SnapshotCodec.Input content = new SnapshotCodec.Input(reader);
            SessionTable unused = content.sessions();
            if (content.hasStateMachines()) {
                throw new IllegalStateException(
                        "The snapshot holds state machine data, which only the state machines can read.");
            }
            return new Events(content);
        } catch (IOException e) {
            throw unreadable(e, onCorruption);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            reader.close();
        } catch (IOException e) {
            throw unreadable(e, onCorruption);
        }
    }

    private final class Events implements Iterator<byte[]> {
        private final SnapshotCodec.Input content;
        private byte @Nullable [] ahead;
        private boolean isExhausted;

        Events(SnapshotCodec.Input content) {
            this.content = content;
        }

        @Override
        public boolean hasNext() {
            if (ahead == null && !isExhausted) {
                checkOpen();
                try {
                    ahead = content.event();
                    holdsState |= ahead != null;
                    if (ahead != null && EmptyState.isMarker(ahead)) {
                        ahead = content.event();
                    }
                } catch (IOException e) {
                    checkOpen(); // another thread may have closed it, which is no sign of corruption
                    throw unreadable(e, onCorruption);
                }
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

    /** The snapshot, if there is one, and the entries after it. */
    record WithEntries(Optional<Snapshot> snapshot, Listener entries) implements Replay {
        @Override
        public void close() {
            snapshot.ifPresent(Snapshot::close);
            entries.close();
        }
    }
}
