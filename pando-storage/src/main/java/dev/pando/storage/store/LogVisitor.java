package dev.pando.storage.store;

import dev.pando.core.entry.LogEntry;
import java.util.Optional;

/** Receives the entries of a possibly corrupt Raft log, in order. */
public interface LogVisitor {
    void entry(LogEntry entry);

    /**
     * Reports a range of entries that cannot be read.
     *
     * @param to the last lost index; 0 if unknown
     * @param why the first problem found in the range, if any
     */
    void lost(long from, long to, Optional<Finding> why);
}
