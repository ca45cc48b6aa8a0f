package dev.pando.rocksdb;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An application need not finish or close its scans, and each open {@link Cursor} holds native memory. This class
 * limits the open cursors of one {@link Scope} by closing the least recently used. A closed cursor reopens on its next
 * step. Guarded by the monitor of the scope.
 */
final class OpenCursors {
    private static final int MAX_OPEN = 64;

    private final Set<Cursor> leastRecentFirst = new LinkedHashSet<>();
    private @Nullable Cursor mostRecent;
    private long seenFlushes;

    /** Called before each step of a cursor. */
    void use(Cursor cursor) {
        if (cursor == mostRecent) {
            return;
        }
        leastRecentFirst.remove(cursor);
        if (leastRecentFirst.size() == MAX_OPEN) {
            close(leastRecentFirst.iterator().next());
        }
        leastRecentFirst.add(cursor);
        mostRecent = cursor;
    }

    /**
     * Closes all cursors if the database has started a flush since the last call, because an open iterator keeps
     * flushed memtables in memory.
     *
     * @param flushes the number of flushes that the database has started
     */
    void closeIfFlushed(long flushes) {
        if (flushes != seenFlushes) {
            seenFlushes = flushes;
            closeAll();
        }
    }

    void close(Cursor cursor) {
        cursor.close();
        leastRecentFirst.remove(cursor);
        mostRecent = null;
    }

    void closeAll() {
        leastRecentFirst.forEach(Cursor::close);
        leastRecentFirst.clear();
        mostRecent = null;
    }
}
