package dev.pando.backup;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads what a backup holds, from a backup file or from a member's own files: a snapshot, and then the entries. */
public interface ContentReader extends AutoCloseable {
    /** Returns the point of the snapshot, whose index is 0 if there is none. */
    SnapshotPoint snapshot();

    /** Returns the snapshot's archive. It can be read only before the first entry. */
    InputStream snapshotContent() throws IOException;

    /** Returns the next entry, or null after the last. */
    @Nullable LogEntry next() throws IOException;

    @Override
    void close() throws IOException;
}
