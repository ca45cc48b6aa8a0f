package dev.pando.rocksdb;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Limits the memory that the unfinished scans of one {@link Scope} pin. Guarded by the monitor of that scope. */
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

    /** An iterator keeps its memtables in memory even after their flush, so none stays open across one. */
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
