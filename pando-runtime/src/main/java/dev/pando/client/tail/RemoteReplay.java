package dev.pando.client.tail;

import dev.pando.Listener;
import dev.pando.Replay;
import dev.pando.Snapshot;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.StreamedSnapshot;
import dev.pando.internal.format.EmptyState;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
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

    private static final class RemoteSnapshot extends StreamedSnapshot {
        private final ExportConnection export;
        private final SnapshotDownload download;
        private final BlockingGuard guard;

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
        protected @Nullable EventSource openEvents() {
            DataInputStream in = new DataInputStream(download);
            return download.snapshot().hasStateMachines() ? null : () -> nextEvent(in);
        }

        private byte @Nullable [] nextEvent(DataInputStream in) {
            guard.check();
            try {
                return readEvent(in);
            } catch (IOException e) {
                throw new IllegalStateException("The member sent an incomplete snapshot.", e);
            } catch (RuntimeException e) {
                close(); // part of an event may have been consumed
                throw e;
            }
        }

        /** Each event is preceded by its length, and a negative length ends them. */
        private byte @Nullable [] readEvent(DataInputStream in) throws IOException {
            int length = in.readInt();
            if (length < 0) {
                in.read(); // the member verifies the whole snapshot's checksum at its end
                export.close();
                return null;
            }
            byte[] event = in.readNBytes(length);
            if (event.length < length) {
                throw new EOFException();
            }
            return EmptyState.isMarker(event) ? readEvent(in) : event;
        }

        @Override
        protected void release() {
            export.close();
        }
    }
}
