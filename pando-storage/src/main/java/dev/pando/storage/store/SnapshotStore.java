package dev.pando.storage.store;

import dev.pando.core.SnapshotPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores a group's snapshots (§5.1): the current one, and those being written or received. Their content is opaque
 * bytes.
 *
 * <p>Thread-safe, but each writer, reader and transfer must be used by one thread at a time. A failed write or fsync
 * makes that writer or transfer unusable, and affects neither the current snapshot nor the log.
 */
public interface SnapshotStore {

    /**
     * A complete, durable snapshot.
     *
     * @param point the log position that the snapshot covers
     * @param id generated randomly when the snapshot was taken; copies have the same ID and the same bytes
     * @param fileBytes the size of the snapshot file
     */
    record Snapshot(SnapshotPoint point, long id, long fileBytes) {}

    /**
     * Returns the newest snapshot, or null if there is none. Moves back to an older snapshot only when that one
     * {@linkplain #replace replaces} a corrupt one.
     */
    @Nullable Snapshot current();

    /**
     * Returns whether a reader found the current snapshot corrupt. If so, another snapshot of the same index may
     * replace it.
     */
    boolean isDamaged();

    /** Returns whether the corruption is in a snapshot rather than in the log. */
    boolean isIn(CorruptLogException damage);

    /**
     * Starts receiving another member's snapshot as a replacement. On {@linkplain Transfer#complete completion} it
     * replaces the current snapshot if that is older or still {@linkplain #isDamaged corrupt}. The log must be durable
     * up to the replacement's index, and have all entries after it.
     *
     * @throws StorageFullException if the disk is full
     */
    Transfer replace(Snapshot snapshot) throws IOException;

    /**
     * Re-reads the whole current snapshot, in case the earlier read error was transient. {@link #isDamaged} reports the
     * result.
     */
    void checkAgain() throws IOException;

    /**
     * Marks the current snapshot as {@linkplain #isDamaged corrupt} for the next start. Used when no available snapshot
     * can replace it, given where the log starts. The entries that it covered then count as lost, and are restored
     * before the member runs; see {@link LogRepair}. Call only on a member that is stopping.
     */
    void setAside() throws IOException;

    /**
     * Starts writing a local snapshot.
     *
     * @throws StorageFullException if the disk is full
     */
    Writer create(SnapshotPoint point) throws IOException;

    /**
     * Opens the current snapshot. It stays readable to its end even if a newer snapshot becomes current.
     *
     * @return null if there is no snapshot
     * @throws CorruptLogException if the snapshot is corrupt
     */
    @Nullable Reader open() throws IOException;

    /**
     * Starts receiving a snapshot from another member, or resumes an interrupted transfer, even after a crash. Only one
     * transfer exists at a time: partial data of any other snapshot is discarded.
     *
     * @throws StorageFullException if the disk is full
     */
    Transfer receive(Snapshot snapshot) throws IOException;

    /** Writes a new snapshot. Closing the writer before {@link #finish} discards what was written. */
    interface Writer extends AutoCloseable {
        /**
         * Appends to the snapshot's content.
         *
         * @throws StorageFullException if the disk is full; the snapshot can then no longer be finished
         */
        void write(ByteBuffer content) throws IOException;

        /**
         * Makes the snapshot durable, and makes it current unless a newer snapshot already is.
         *
         * @return whether the snapshot became current
         */
        boolean finish() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Reads one snapshot. Its file is not deleted while a reader is open. */
    interface Reader extends AutoCloseable {
        Snapshot snapshot();

        /**
         * Reads the next bytes of content. All bytes are verified before they are returned.
         *
         * @return the number of bytes read; -1 at the end, once the checksum of the whole content has been verified
         * @throws CorruptLogException if the snapshot is corrupt
         */
        int read(ByteBuffer target) throws IOException;

        /** Estimates the size of the content, which may be compressed, from the part that has been read. */
        default long estimatedContentBytes() {
            return snapshot().fileBytes();
        }

        /**
         * Reads a chunk of the raw snapshot file, to send to another member.
         *
         * @return at most {@code maxBytes} bytes from {@code position}; fewer only at the end of the file
         */
        ByteBuffer piece(long position, int maxBytes) throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Receives a snapshot from another member, chunk by chunk. A closed transfer can be resumed later. */
    interface Transfer extends AutoCloseable {
        /** Returns the number of bytes received, which is the offset of the next chunk. */
        long received();

        /**
         * Appends the next chunk.
         *
         * @throws IllegalArgumentException if the chunk would go beyond the end of the snapshot
         * @throws StorageFullException if the disk is full; the data received so far is kept
         */
        void append(ByteBuffer piece) throws IOException;

        /**
         * Skips to the next checkpoint files that this member lacks. Their offsets continue those of the snapshot file.
         * Call it after that file, and again after each range.
         *
         * @return the number of bytes to append from {@link #received} on; 0 if no file is missing
         */
        default long nextRange() throws IOException {
            return 0;
        }

        /**
         * Verifies the whole snapshot and makes it durable. It becomes current when {@link LogStore#write} is called
         * with a batch that resets the log to this snapshot.
         *
         * @return the log position that the snapshot covers
         * @throws CorruptLogException if verification fails; the received data is discarded
         */
        SnapshotPoint complete() throws IOException;

        @Override
        void close() throws IOException;
    }
}
