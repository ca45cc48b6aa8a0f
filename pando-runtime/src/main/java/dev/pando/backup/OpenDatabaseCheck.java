package dev.pando.backup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a database that is still open, because an import would miss its later writes. Called by any thread.
 *
 * <p>Two signs show that a database is open: this process has one of its files locked or open for writing, which Linux
 * reports in {@code /proc}, or any process holds an exclusive lock on one of them.
 *
 * <p>The check misses an idle SQLite and a lock from {@code flock}. On macOS, it releases any lock that this process
 * holds on the database.
 */
final class OpenDatabaseCheck {
    /** The bits of a descriptor's flags that allow writes: {@code O_WRONLY} and {@code O_RDWR}. */
    private static final int WRITE_MODES = 3;

    private static final String FLAGS = "flags:";

    private OpenDatabaseCheck() {}

    /** Synchronized, so that one import does not mistake another's probe for the database's lock. */
    static synchronized void requireClosed(Path database, Collection<Path> names) throws IOException {
        Set<Path> files = new TreeSet<>();
        for (Path name : names) {
            files.add(database.resolve(name).toRealPath());
        }
        // This check is first and opens none of the files: closing one would release this process's POSIX locks on it.
        checkOwnDescriptors(files);
        for (Path file : files) {
            probeLock(file);
        }
    }

    private static void checkOwnDescriptors(Set<Path> files) throws IOException {
        Path table = Path.of("/proc/self/fd");
        if (!Files.isDirectory(table)) {
            return;
        }
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(table)) {
            for (Path descriptor : descriptors) {
                Path file = heldThrough(descriptor, files);
                if (file != null) {
                    throw inUse(file, "open in this process");
                }
            }
        }
    }

    /** Returns which of the files a descriptor locks or can write, or null if none. */
    private static @Nullable Path heldThrough(Path descriptor, Set<Path> files) {
        try {
            Path file = Files.readSymbolicLink(descriptor);
            if (!files.contains(file)) {
                return null;
            }
            Path info = Path.of("/proc/self/fdinfo").resolve(descriptor.getFileName());
            boolean isHeld = Files.readAllLines(info).stream().anyMatch(OpenDatabaseCheck::showsLockOrWriteMode);
            // Another thread may have closed the descriptor meanwhile, and opened another file with its number.
            boolean isReused = !Files.readSymbolicLink(descriptor).equals(file);
            return isHeld && !isReused ? file : null;
        } catch (IOException e) {
            return null; // closed since it was listed
        }
    }

    private static boolean showsLockOrWriteMode(String line) {
        if (line.startsWith(FLAGS)) {
            long flags = Long.parseLong(line.substring(FLAGS.length()).strip(), 8);
            return (flags & WRITE_MODES) != 0;
        }
        return line.startsWith("lock:");
    }

    private static void probeLock(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            boolean isFree = tryShare(channel);
            if (!isFree) {
                throw inUse(file, "locked by another process");
            }
        } catch (OverlappingFileLockException e) {
            throw inUse(file, "locked by this process");
        }
    }

    /** A shared lock needs no write access to the original. Closing the channel releases it. */
    private static boolean tryShare(FileChannel channel) {
        try {
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true);
            return lock != null;
        } catch (IOException e) {
            return true; // the file system has no locks
        }
    }

    private static IOException inUse(Path file, String how) {
        return new IOException(file + " is " + how
                + ", so the import would miss later writes to the database. Close the database, and retry.");
    }
}
