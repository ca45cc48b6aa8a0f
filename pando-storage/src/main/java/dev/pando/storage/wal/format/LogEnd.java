package dev.pando.storage.wal.format;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;

/**
 * Identifies the last entry of a Raft log, or of a prefix of one.
 *
 * @param index the index of the last entry; 0 for an empty log
 * @param term the term of that entry; 0 for an empty log
 * @param timeMs the replicated time of that entry in milliseconds; 0 for an empty log
 */
public record LogEnd(long index, long term, long timeMs) {
    public static final LogEnd EMPTY = new LogEnd(0, 0, 0);

    public static LogEnd of(LogEntry last) {
        return new LogEnd(last.index(), last.term(), last.timeMs());
    }

    public static LogEnd of(SnapshotPoint point) {
        return new LogEnd(point.index(), point.term(), point.timeMs());
    }
}
