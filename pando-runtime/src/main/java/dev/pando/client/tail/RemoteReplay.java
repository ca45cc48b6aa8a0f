package dev.pando.client.tail;

import dev.pando.ClosedException;
import dev.pando.Listener;
import dev.pando.Replay;
import dev.pando.Snapshot;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.format.EmptyState;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A client's replay: a snapshot that is downloaded as its events are read, and the entries after it. */
public record RemoteReplay(Optional<Snapshot> snapshot, Listener entries) implements Replay {

    /** @param tail follows the log after an index, starting at the member with the given address */
    public static Replay open(ExportConnection export, BlockingGuard guard, BiFunction<Long, String, Listener> tail) {
        Optional<Snapshot> snapshot = Optional.empty();
        try {
            SnapshotDownload download = SnapshotDownload.open(export, false);
            long index = download.snapshot().point().index();
            Listener entries = tail.apply(index, download.address());
            if (index > 0) {
                snapshot = Optional.of(new RemoteSnapshot(export, download, guard));
            }
            return new RemoteReplay(snapshot, entries);
        } finally {
            if (snapshot.isEmpty()) {
                export.close();
            }
        }
    }

    @Override
    public void close() {
        snapshot.ifPresent(Snapshot::close);
        entries.close();
    }

    private static final class RemoteSnapshot implements Snapshot {
        private final ExportConnection export;
        private final SnapshotDownload download;
        private final BlockingGuard guard;
        private boolean isTaken;
        private volatile boolean isClosed;

        RemoteSnapshot(ExportConnection export, SnapshotDownload download, BlockingGuard guard) {
            this.export = export;
            this.download = download;
            this.guard = guard;
        }

        @Override
        public long index() {
            return download.snapshot().point().index();
        }

        @Override
        public long term() {
            return download.snapshot().point().term();
        }

        @Override
        public Iterator<byte[]> iterator() {
            checkOpen();
            if (isTaken) {
                throw new IllegalStateException("A snapshot can be iterated only once. Open it again.");
            }
            isTaken = true;
            if (download.snapshot().hasStateMachines()) {
                throw new IllegalStateException(
                        "The snapshot holds state machine data, which only the state machines can read.");
            }
            return new Events();
        }

        private void checkOpen() {
            if (isClosed) {
                throw new ClosedException("The snapshot is closed. Open it again.");
            }
        }

        @Override
        public void close() {
            isClosed = true;
            export.close();
        }

        /** Each event is preceded by its length, and a negative length ends them. */
        private final class Events implements Iterator<byte[]> {
            private final DataInputStream in = new DataInputStream(download);
            private byte @Nullable [] ahead;
            private boolean isExhausted;

            @Override
            public boolean hasNext() {
                if (ahead == null && !isExhausted) {
                    checkOpen();
                    guard.check();
                    try {
                        ahead = readEvent();
                    } catch (IOException e) {
                        throw new IllegalStateException("The member sent an incomplete snapshot.", e);
                    } catch (RuntimeException e) {
                        close(); // part of an event may have been consumed
                        throw e;
                    }
                }
                return ahead != null;
            }

            private byte @Nullable [] readEvent() throws IOException {
                int length = in.readInt();
                if (length < 0) {
                    in.read(); // the member verifies the whole snapshot's checksum at its end
                    isExhausted = true;
                    export.close();
                    return null;
                }
                byte[] event = in.readNBytes(length);
                if (event.length < length) {
                    throw new EOFException();
                }
                return EmptyState.isMarker(event) ? readEvent() : event;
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
}
