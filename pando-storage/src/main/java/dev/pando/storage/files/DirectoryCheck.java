package dev.pando.storage.files;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Remedies;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects that an open data directory has been deleted, moved or replaced. Writes alone do not reveal that: on POSIX,
 * writes and fsyncs to a deleted file succeed, and the data vanishes when the file is closed. Not thread-safe.
 */
public final class DirectoryCheck {
    private final Disk disk;
    private final Path directory;
    private final Disk.Lock lock;

    /** The {@linkplain Disk#fileKey key} that each watched path had when it was first checked. */
    private final Map<Path, Optional<Object>> keys = new HashMap<>();

    public DirectoryCheck(Disk disk, Path directory, Disk.Lock lock) {
        this.disk = disk;
        this.directory = directory;
        this.lock = lock;
    }

    /**
     * Checks the paths, and then renews the lock. An I/O error that proves nothing, such as a lack of file descriptors,
     * is ignored until the next check.
     *
     * @param held the files that are open and their directories, parents first. Open files keep their keys from being
     *     reused
     * @param required the files that must exist, but are replaced by renaming
     */
    public void run(List<Path> held, List<Path> required) throws StorageException {
        keys.keySet().retainAll(held);
        try {
            for (Path path : held) {
                Optional<Object> key = keyOf(path);
                if (!keys.computeIfAbsent(path, first -> key).equals(key)) {
                    throw lost(path + " was replaced");
                }
            }
            for (Path path : required) {
                Optional<Object> unused = keyOf(path);
            }
            lock.renew();
        } catch (DataDirectoryInUseException e) {
            throw new StorageException(
                    "Another process has locked the data directory " + directory + " while it was in use. Stop that"
                            + " process, and check the directory with `pando verify` before you resume the member.",
                    e);
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            // The next check retries.
        }
    }

    /** Accepts that the owner is replacing a watched file. */
    public void forget(Path path) {
        keys.remove(path);
    }

    private Optional<Object> keyOf(Path path) throws IOException {
        try {
            return Optional.ofNullable(disk.fileKey(path));
        } catch (NoSuchFileException e) {
            throw lost(path + " is missing");
        }
    }

    private StorageException lost(String what) {
        return new StorageException(describeLoss("The data directory " + directory, what));
    }

    public static String describeLoss(String subject, String what) {
        return subject + " was deleted, moved or replaced while it was in use: " + what + ". " + Remedies.MISSING;
    }
}
