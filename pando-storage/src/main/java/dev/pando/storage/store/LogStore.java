package dev.pando.storage.store;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.StoredLog;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.StorageException;
import java.io.IOException;
import java.util.List;

/**
 * Durable storage for a Raft group's log, term and vote, as the runtime uses it. To supply a store of your own, implement
 * the smaller {@link CustomLogStore}.
 *
 * <p>{@link #write} is called by one thread at a time, the log writer. Any thread may call {@link #read} and the
 * accessors.
 *
 * <p>To ensure correctness, an implementation must:
 *
 * <ul>
 *   <li>return from {@link #write} only when the whole batch is durable, persisting term and vote first, and a restart
 *       (a reset of the log to a snapshot) before the truncation and entries;
 *   <li>after a crash during {@link #write}, keep everything from earlier calls and a prefix of this one: the
 *       truncation before any entry, and an entry only with all entries before it;
 *   <li>never bring back a truncated entry once a later {@link #write} has returned;
 *   <li>fail permanently when a write or fsync fails: every later call also throws.
 * </ul>
 */
public interface LogStore extends AutoCloseable {

    /** Returns the term and vote recovered when the store was opened. */
    HardState recoveredHardState();

    /** Returns the log recovered when the store was opened. */
    StoredLog recoveredLog();

    /**
     * Makes a batch durable, in order, using one write and one fsync for all truncations and entries, plus more if the
     * term or vote changed. A reset to a snapshot also needs more: it installs the completely received snapshot and
     * discards the whole log.
     *
     * @throws StorageFullException if the disk is full. Nothing was written, not even term and vote, and the call may
     *     be retried. Never thrown for a batch that contains only terms and votes
     * @throws IllegalArgumentException if the entries do not continue the log, or the batch would undo a term, a vote
     *     or committed entries. Nothing was written
     * @throws StorageException if the write failed. The store is then unusable, and the batch may or may not be present
     *     at the next start
     */
    void write(List<Ready.Persist> batch) throws IOException;

    /**
     * Allocates the reserved disk space for the entries that a cluster needs to recover from a full disk. The log
     * writer calls this when it has been idle for a while, since another process may fill the disk before the next
     * write. A sole voter's store also records that its last write is durable, which no later write may ever show.
     *
     * @throws StorageException if it failed; the store is then unusable
     */
    void settle() throws IOException;

    /**
     * Deletes entries from the start of the log that the current snapshot covers. An implementation may keep entries
     * that are costly to delete, such as part of a segment. Called by the log writer. A concurrent read returns either
     * the entries or nothing.
     *
     * @param upTo the last index that may be deleted. Entries after the snapshot are never deleted, and nothing is
     *     deleted while the snapshot is known to be corrupt
     * @return the index before the first stored entry
     * @throws StorageException if it failed; the store is then unusable
     */
    long compact(long upTo) throws IOException;

    /**
     * Returns the highest index, at most {@code upTo}, at which {@link #compact} can end the deleted prefix of the log;
     * no more than {@link #baseIndex} if it could delete nothing.
     */
    default long compactableUpTo(long upTo) {
        return upTo;
    }

    /**
     * Returns the highest index up to which the log is worth compacting while at least {@code bytes} of it remain;
     * {@link #baseIndex} if there is none. May read entries.
     *
     * @param committed the last index that counts as remaining, since later entries may still be truncated
     */
    default long compactableKeeping(long bytes, long committed) throws IOException {
        return baseIndex();
    }

    /**
     * Separates the stored entries from later ones if the active segment holds an entry up to this index, so that
     * {@link #compact} can delete them. Does nothing on a full disk. Called by the log writer.
     *
     * @throws StorageException if it failed; the store is then unusable
     */
    default void seal(long upTo) throws IOException {}

    /** Like {@link #seal} for all entries, but preallocates as little as possible, because disk space is short. */
    default void shrink() throws IOException {}

    /** Returns about how much disk space {@link #shrink} and a compaction of all entries would free. */
    default long reclaimableBytes() {
        return 0;
    }

    /**
     * Stops serving all entries that the current snapshot covers. Used instead of {@link #compact} when some of them
     * are corrupt and no other member has them any more. Called by the log writer.
     *
     * @return the index before the first entry that is still served
     */
    long beginAfterSnapshot() throws IOException;

    /** Starts a scrub, which looks for corruption. */
    Scrub scrub();

    /**
     * Starts repairing corruption that was found in the log.
     *
     * @param damage the exception thrown by a read or a {@linkplain #scrub scrub}
     * @throws CorruptLogException the given exception, if the corruption is not in a sealed segment and so cannot be
     *     repaired while the log is open
     */
    LiveRepair repair(CorruptLogException damage) throws IOException;

    /** Returns the store of the snapshots that cover compacted entries. */
    SnapshotStore snapshots();

    /**
     * Reads entries that an earlier {@link #write} made durable.
     *
     * @param from the first index
     * @param to the last index; may be beyond the end of the log
     * @param maxBytes the limit on record bytes; the first entry is returned regardless of its size
     * @return consecutive entries starting at {@code from}; empty only if {@code from} is not stored or was compacted
     * @throws StorageException if an entry is corrupt; the message names the entry, file and offset
     */
    List<LogEntry> read(long from, long to, int maxBytes) throws IOException;

    /**
     * Like {@link #read}, for one pass over much of the log, such as catching up a follower or replaying at start-up.
     * May bypass the page cache, and may return fewer entries than would fit.
     */
    default List<LogEntry> readOnce(long from, long to, int maxBytes) throws IOException {
        return read(from, to, maxBytes);
    }

    /**
     * Returns the last durable index: that of the last entry, or of the snapshot if no entry follows it; 0 for an empty
     * log.
     */
    long lastIndex();

    /** Returns the index before the first stored entry; 0 if nothing was compacted. */
    long baseIndex();

    /** Returns the size of the log on disk in bytes, excluding preallocated space. */
    long logBytes();

    /** Returns the store's I/O counters since it was opened. */
    Counts counts();

    @Override
    void close() throws IOException;

    /**
     * I/O counters, for tests and status reports.
     *
     * @param writes the number of batches written
     * @param syncs the number of fsyncs of the log
     * @param hardStateSyncs the number of times that term and vote were persisted
     * @param bytes the record bytes written
     */
    record Counts(long writes, long syncs, long hardStateSyncs, long bytes) {}
}
