package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories that a member's start has to create, which a failed start must not leave behind. Immutable.
 *
 * @param paths the data directory and then its ancestors, as far as they are missing
 */
record MissingDirectories(List<Path> paths) {
    private static final Logger log = LoggerFactory.getLogger(MissingDirectories.class);

    private static final String LOCK = "lock";

    static MissingDirectories of(Path directory) {
        List<Path> missing = new ArrayList<>();
        Path path = directory;
        while (path != null && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            missing.add(path);
            path = path.getParent();
        }
        return new MissingDirectories(List.copyOf(missing));
    }

    Member removeIfFails(Supplier<Member> start) {
        try {
            return start.get();
        } catch (RuntimeException | Error e) {
            removeIfUnused();
            throw e;
        }
    }

    /** Deletes nothing but a lock file and empty directories, because the member may already have voted. */
    private void removeIfUnused() {
        if (paths.isEmpty()) {
            return;
        }
        boolean isInterrupted = Thread.interrupted(); // an interrupt would close the lock's channel
        try {
            removeLoneLock(paths.getFirst());
            for (Path path : paths) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            log.debug("Kept the directory {}, which has data or is in use.", paths.getFirst(), e);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Takes the lock first, because another process may be starting a member in the same directory. */
    private static void removeLoneLock(Path directory) throws IOException {
        Disk disk = new FileDisk();
        if (!disk.list(directory).equals(List.of(LOCK))) {
            return;
        }
        try (Disk.Lock _ = disk.lock(directory.resolve(LOCK))) {
            disk.delete(directory.resolve(LOCK));
        }
    }
}
