package dev.pando.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores a member's log, term, vote and identity in a transactional store of the application's choice, such as a
 * database. The store holds opaque bytes: one value per log index, and one metadata value. Pando checksums all of them,
 * and keeps snapshots in the data directory. Test an implementation with the testkit's {@code CustomLogStoreContract}.
 *
 * <p>Calls come from several threads, but never concurrently, so an implementation needs no locking. A store belongs to
 * one member, and should fail to open while it is open elsewhere.
 *
 * <p>At each start, the member reads all entries after its snapshot. A recovery's safety copy includes the store only
 * if its files are in the folder that the factory receives.
 *
 * @apiNote Extension point.
 */
public interface CustomLogStore extends AutoCloseable {

    /** Opens a member's store. */
    @FunctionalInterface
    interface Factory {
        /**
         * Opens the store, creating an empty one if none exists. The member holds the lock on its data directory, and
         * closes the store. One start may open and close the store several times.
         *
         * <p>Everything that the opened store returns must survive a power failure. That includes a transaction whose
         * process was killed just before its fsync, so a store that keeps files must fsync them here.
         *
         * @param folder an existing folder inside the member's data directory, for a store that keeps files
         */
        CustomLogStore open(Path folder) throws IOException;
    }

    /**
     * One transaction: deletes entries at either end of the log, appends entries, and replaces the metadata, in that
     * order. The arrays are never modified, so a store may keep them.
     *
     * @param compactUpTo delete the entries up to and including this index; 0 for none
     * @param truncateFrom delete the entries from this index on; {@code Long.MAX_VALUE} for none
     * @param firstIndex the index of the first new entry. It follows the last remaining entry; if none remains, it may
     *     be any index
     * @param entries the entries to append at consecutive indexes; may be empty
     * @param metadata the member's identity, term and vote, and the bounds of its log; less than 1 KiB
     */
    @SuppressWarnings("ArrayRecordComponent") // stores take arrays, and transactions are never compared
    record Transaction(long compactUpTo, long truncateFrom, long firstIndex, List<byte[]> entries, byte[] metadata) {
        @Override
        public String toString() {
            return "Transaction[" + (compactUpTo > 0 ? "compact up to " + compactUpTo + ", " : "")
                    + (truncateFrom < Long.MAX_VALUE ? "truncate from " + truncateFrom + ", " : "")
                    + entries.size() + " entries from " + firstIndex + "]";
        }
    }

    /** Returns the metadata of the latest transaction, or null if nothing has ever been written. */
    byte @Nullable [] metadata() throws IOException;

    /**
     * Applies a transaction atomically, and returns only once it would survive a power failure.
     *
     * @throws DiskFullException if the store is full and nothing has changed. The member retries until there is space,
     *     but stops if the store cannot even take a new term or vote
     * @throws IOException for any other failure. The member stops, and the transaction may or may not be present at
     *     the next start
     */
    void write(Transaction transaction) throws IOException;

    /**
     * Returns stored entries in index order, starting at {@code from}. Pando asks only for entries that it has written
     * and not deleted. The result has at least one entry, and may end early.
     *
     * @param to the last index that may be returned
     * @param maxBytes add no further entry once the result has this many bytes; at least 1
     */
    List<byte[]> read(long from, long to, int maxBytes) throws IOException;

    /** Releases the store. Called once, also after a failure. */
    @Override
    void close() throws IOException;
}
