package dev.pando.storage.store;

import dev.pando.core.entry.LogEntry;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a corrupt part of an open Raft log with entries fetched from other members. Reads of the corrupt entries fail
 * until they are repaired; all other operations continue.
 *
 * <p>Not thread-safe. A crash at any point leaves the same amount of work or less.
 */
public interface LiveRepair {

    /** An inclusive range of stored entries that cannot be read. */
    record Missing(long firstIndex, long lastIndex) {}

    /**
     * Returns the next entries to fetch, after repairing anything that can be repaired locally.
     *
     * @return null if nothing is missing any more, or the missing entries have left the log in the meantime
     * @throws CorruptLogException if the corruption cannot be repaired while the log is open
     * @throws IOException if a read or write failed; the log must not be used any more
     */
    @Nullable Missing next() throws IOException;

    /**
     * Writes fetched entries over the corrupt ones.
     *
     * @param entries the whole range that {@link #next} returned
     * @return false if the entries do not match this log, in which case nothing was changed; true if they were written,
     *     or have all left the log in the meantime
     * @throws IOException if the write failed; the log must not be used any more
     */
    boolean put(List<LogEntry> entries) throws IOException;

    /** Returns whether this repair has written anything, with or without fetched entries. */
    boolean hasMended();
}
