package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.SnapshotReplacement;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import dev.pando.storage.store.SnapshotStore.Transfer;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * Handles a current snapshot that was found corrupt: re-reads it, replaces it, or renames it so that the next start
 * treats it as corrupt. Thread-safe.
 */
final class SnapshotQuarantine {
    private static final int CHUNK_BYTES = 64 << 10;

    private final SnapshotDirectory directory;
    private final CurrentSnapshot current;
    private final BiConsumer<Snapshot, Manifest> makeCurrent;

    /** @param makeCurrent called under the directory lock, once a replacement is durable under its final name */
    SnapshotQuarantine(SnapshotDirectory directory, BiConsumer<Snapshot, Manifest> makeCurrent) {
        this.directory = directory;
        this.current = directory.current;
        this.makeCurrent = makeCurrent;
    }

    /**
     * Reads a snapshot to its end. If it turns out to be readable, rewrites it, since the good data may exist only in
     * the page cache.
     *
     * @throws CorruptLogException if the snapshot is still corrupt
     */
    void recheck(FileSnapshotReader reader) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(CHUNK_BYTES);
        while (reader.read(content.clear()) >= 0) {
            // reading verifies each chunk
        }
        reader.checkpoints().verify(() -> {});
        Snapshot snapshot = reader.snapshot();
        try (Transfer copy = replace(snapshot)) {
            for (long left = snapshot.fileBytes(); left > 0; left = copy.nextRange()) {
                for (; left > 0; left -= CHUNK_BYTES) {
                    copy.append(reader.piece(copy.received(), (int) Math.min(left, CHUNK_BYTES)));
                }
            }
            copy.complete();
        } catch (StorageFullException e) {
            Notices notices = directory.options.notices();
            notices.info(
                    "Could not rewrite the snapshot of entry {}: {}",
                    snapshot.point().index(),
                    e.getMessage());
            current.markIntact(snapshot);
        }
    }

    /** See {@link SnapshotStore#replace}. */
    Transfer replace(Snapshot snapshot) throws IOException {
        directory.create();
        Path path = directory.unfinishedPath(snapshot.point());
        Transfer head = new SnapshotReplacement(
                directory.disk,
                directory.group,
                snapshot,
                path,
                directory.syncBytes(),
                manifest -> replaceCurrent(snapshot, manifest, path),
                () -> directory.deleteUnfinished(path));
        return new TransferWithFiles(
                directory, snapshot, head, path, head::close, id -> directory.unfinishedPath(snapshot.point()));
    }

    private void replaceCurrent(Snapshot snapshot, Manifest manifest, Path received) throws IOException {
        synchronized (directory) {
            directory.checkOpen();
            Snapshot corrupt = current.get();
            if (!current.isCorrupt()
                    && snapshot.point().index() <= current.point().index()) {
                directory.deleteUnfinished(received);
                return;
            }
            directory.renameDurably(received, directory.pathOf(snapshot));
            if (corrupt != null
                    && current.isCorrupt()
                    && !directory.pathOf(corrupt).equals(directory.pathOf(snapshot))) {
                // Durably, or the next start would treat the old file as the current snapshot.
                directory.deleteDurably(corrupt);
            }
            makeCurrent.accept(snapshot, manifest);
        }
    }

    /** See {@link SnapshotStore#setAside}. */
    void setAside() throws IOException {
        synchronized (directory) {
            Snapshot corrupt = current.get();
            if (!directory.isClosed() && corrupt != null && current.isCorrupt()) {
                SnapshotPoint point = corrupt.point();
                directory.renameDurably(
                        directory.pathOf(corrupt),
                        SnapshotNames.setAside(directory.folder, point.index(), point.term()));
            }
        }
    }
}
