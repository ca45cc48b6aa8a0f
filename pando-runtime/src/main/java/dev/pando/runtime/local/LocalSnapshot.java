package dev.pando.runtime.local;

import dev.pando.Listener;
import dev.pando.Replay;
import dev.pando.Snapshot;
import dev.pando.StorageFailedException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.StreamedSnapshot;
import dev.pando.internal.format.EmptyState;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The application's read handle for a member's snapshot. Reads run on the calling thread. Not thread-safe. */
final class LocalSnapshot extends StreamedSnapshot {
    private final SnapshotStore.Reader reader;
    private final Consumer<CorruptLogException> onCorruption;
    private boolean holdsState;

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

    @Override
    public long index() {
        return reader.snapshot().point().index();
    }

    @Override
    public long term() {
        return reader.snapshot().point().term();
    }

    @Override
    protected @Nullable EventSource openEvents() {
        try {
            SnapshotCodec.Input content = new SnapshotCodec.Input(reader);
            SessionTable unused = content.sessions();
            return content.hasStateMachines() ? null : () -> readEvent(content);
        } catch (IOException e) {
            throw unreadable(e, onCorruption);
        }
    }

    private byte @Nullable [] readEvent(SnapshotCodec.Input content) {
        try {
            byte[] event = content.event();
            holdsState |= event != null;
            return event != null && EmptyState.isMarker(event) ? content.event() : event;
        } catch (IOException e) {
            checkOpen(); // another thread may have closed it, which is no sign of corruption
            throw unreadable(e, onCorruption);
        }
    }

    @Override
    protected void release() {
        try {
            reader.close();
        } catch (IOException e) {
            throw unreadable(e, onCorruption);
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
