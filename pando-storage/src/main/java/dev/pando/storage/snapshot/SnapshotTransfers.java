package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.IncomingSnapshot;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import dev.pando.storage.store.SnapshotStore.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives peers' snapshots, one at a time and resumably, from the first chunk to installation. Thread-safe: its state
 * is guarded by the monitor of {@link SnapshotDirectory}.
 */
final class SnapshotTransfers {
    private final SnapshotDirectory directory;
    private final CurrentSnapshot current;
    private @Nullable IncomingSnapshot incoming;

    /** Wraps {@link #incoming}, and is null whenever that is. */
    private @Nullable TransferWithFiles transfer;

    /** The only handle that may write to {@link #incoming}. */
    private @Nullable Handle handle;

    SnapshotTransfers(SnapshotDirectory directory) {
        this.directory = directory;
        this.current = directory.current;
    }

    /** See {@link SnapshotStore#receive}. */
    Transfer receive(Snapshot snapshot) throws IOException {
        Disk disk = directory.disk;
        int syncBytes = directory.syncBytes();
        synchronized (directory) {
            directory.create();
            handle = null;
            IncomingSnapshot partial = incoming;
            if (partial == null) {
                Notices notices = directory.options.notices();
                partial =
                        IncomingSnapshot.resume(disk, directory.folder, directory.group, snapshot, syncBytes, notices);
            } else if (!partial.isUsable() || !partial.snapshot().equals(snapshot)) {
                forget();
                partial.discard();
                partial = null;
            }
            if (partial == null) {
                partial = IncomingSnapshot.begin(disk, directory.folder, directory.group, snapshot, syncBytes);
            }
            incoming = partial;
            if (transfer == null) {
                transfer = new TransferWithFiles(
                        directory,
                        snapshot,
                        partial,
                        directory.folder.resolve(SnapshotNames.INCOMING),
                        partial::discard,
                        id -> SnapshotNames.partialCheckpointFile(directory.folder, id));
            }
            handle = new Handle(transfer);
            return handle;
        }
    }

    /** Returns the received snapshot; see {@link FileSnapshotStore#checkMayInstall}. The caller holds the lock. */
    IncomingSnapshot installable(SnapshotPoint point) {
        if (incoming == null
                || !incoming.isComplete()
                || !incoming.isUsable()
                || !incoming.snapshot().point().equals(point)) {
            throw new IllegalArgumentException(
                    "Cannot install the snapshot of entry " + point.index() + ": it has not been received completely.");
        }
        if (point.index() <= current.point().index()) {
            throw new IllegalArgumentException("Cannot install the snapshot of entry " + point.index()
                    + ": the current snapshot, of entry " + current.point().index() + ", already covers that entry.");
        }
        return incoming;
    }

    /** Durably gives the received snapshot its final name. The caller holds the lock. */
    void install(SnapshotPoint point, BiConsumer<Snapshot, Manifest> makeCurrent) throws IOException {
        IncomingSnapshot received = installable(point);
        received.install(directory.pathOf(received.snapshot()));
        Manifest manifest = Objects.requireNonNull(transfer).manifest();
        forget();
        makeCurrent.accept(received.snapshot(), manifest);
    }

    private void forget() throws IOException {
        TransferWithFiles ended = transfer;
        incoming = null;
        transfer = null;
        if (ended != null) {
            ended.close();
        }
    }

    /** Discards an idle transfer that the current snapshot has made obsolete. The caller holds the lock. */
    void discardIfStale() throws IOException {
        IncomingSnapshot received = incoming;
        if (received != null
                && handle == null
                && received.snapshot().point().index() <= current.point().index()) {
            forget();
            received.discard();
        }
    }

    /** Closes the transfer, keeping its data for the next start. The caller holds the lock. */
    void close() throws IOException {
        handle = null;
        if (transfer != null) {
            transfer.close();
        }
    }

    /** The caller's handle to a transfer. Rejects calls once superseded, so that two never write to the same file. */
    private final class Handle implements Transfer {
        private final Transfer target;

        Handle(Transfer target) {
            this.target = target;
        }

        private void checkNotSuperseded() throws StorageException {
            synchronized (directory) {
                if (handle != this) {
                    throw new StorageException("The snapshot transfer was closed or replaced by a newer transfer.");
                }
            }
        }

        @Override
        public long received() {
            return target.received();
        }

        @Override
        public void append(ByteBuffer chunk) throws IOException {
            checkNotSuperseded();
            target.append(chunk);
        }

        @Override
        public long nextRange() throws IOException {
            checkNotSuperseded();
            return target.nextRange();
        }

        @Override
        public SnapshotPoint complete() throws IOException {
            checkNotSuperseded();
            return target.complete();
        }

        @Override
        public void close() throws IOException {
            synchronized (directory) {
                if (handle == this) {
                    handle = null;
                    if (!directory.isClosed()) {
                        discardIfStale();
                        directory.deleteStale();
                    }
                }
            }
        }
    }
}
