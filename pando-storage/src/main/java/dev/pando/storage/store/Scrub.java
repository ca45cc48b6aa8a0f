package dev.pando.storage.store;

import java.io.IOException;

/**
 * Re-reads a member's immutable log and snapshot files to find corruption while other members can still supply a good
 * copy. Each pass reads the sealed segments (log files that are no longer appended to), oldest first, then the current
 * snapshot. Uses direct I/O where possible, to check the disk rather than the page cache. Not thread-safe.
 */
public interface Scrub extends AutoCloseable {
    /**
     * Reads and verifies the next chunk of data.
     *
     * @return the number of bytes read: about 256 KiB, or more for a large entry; 0 at the end of a pass, after which
     *     the next call starts a new pass
     * @throws CorruptLogException if corruption is found; the next call continues with the next file
     */
    long next() throws IOException;

    @Override
    void close() throws IOException;
}
