package dev.pando.storage;

import dev.pando.storage.internal.Failures;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Implements {@link Disk#syncDirectory} for Windows, where Java cannot open a directory and so cannot fsync one.
 * Creates, fsyncs and deletes an empty file instead. Thread-safe.
 *
 * <p>This rests on two assumptions. First, an fsync of a file stores its metadata, including its name (Microsoft's
 * "File Caching"). Second, NTFS records all name changes of a volume in one journal, in order, so storing one stores
 * all earlier ones. Git's {@code core.fsyncMethod=batch} relies on the same journal; Microsoft does not guarantee it.
 *
 * @apiNote Extension point.
 */
public final class JournalBarrier {
    /** The name of the empty file. A crash may leave it behind; the next flush of that directory deletes it. */
    public static final String FILE_NAME = "pando-sync.new";

    private JournalBarrier() {}

    /** Makes all earlier creations, renames and deletions durable, except deletions of files that are still open. */
    public static void flush(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE_NAME);
        synchronized (disk) { // all threads use the same name
            try {
                disk.delete(path);
                try (Disk.File file = disk.create(path)) {
                    file.sync();
                }
                disk.delete(path);
            } catch (DiskFullException e) {
                // Callers retry after a full disk, but must not retry a failed sync.
                throw new IOException("Could not sync " + directory + ": " + Failures.messageOf(e), e);
            }
        }
    }
}
