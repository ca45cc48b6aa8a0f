package dev.pando.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An open file with an operating system lock that can be renewed. Java cannot tell whether a lock has been dropped, and
 * cannot lock a range twice. The file is therefore locked as two ranges that are released and locked again in turn, so
 * one of them always excludes a process that locks the whole file. Not thread-safe.
 */
final class FileDiskLockedFile implements AutoCloseable {
    private static final long[] RANGE_BOUNDS = {0, 1 << 20, Long.MAX_VALUE};

    private final Path path;
    private final FileChannel channel;
    private final @Nullable Object key;
    private final boolean isShared;
    private final @Nullable FileLock[] ranges = new FileLock[RANGE_BOUNDS.length - 1];

    /** Takes ownership of the channel, which must be readable. Locks nothing yet. */
    FileDiskLockedFile(Path path, FileChannel channel, boolean isShared) throws IOException {
        this.path = path;
        this.channel = channel;
        this.isShared = isShared;
        try {
            this.key = FileDisk.keyOf(path);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    FileChannel channel() {
        return channel;
    }

    /**
     * Takes the lock, or takes it again.
     *
     * @return false if another process holds a conflicting lock
     * @throws java.nio.channels.OverlappingFileLockException if another channel of this JVM has locked the file
     */
    boolean tryLock() throws IOException {
        if (Arrays.stream(ranges).allMatch(Objects::isNull)) {
            // Taking only the range that the holder is renewing would make the holder believe that it lost the lock.
            try (FileLock whole = channel.tryLock(0, Long.MAX_VALUE, isShared)) {
                if (whole == null) {
                    return false;
                }
            }
        }
        for (int i = 0; i < ranges.length; i++) {
            FileLock held = ranges[i];
            if (held != null) {
                held.release();
            }
            ranges[i] = tryLock(i, isShared);
            if (ranges[i] == null) {
                return false;
            }
        }
        return true;
    }

    /** After {@link #tryLock} has failed, returns whether the other process's lock is exclusive. */
    boolean isLockedByWriter() throws IOException {
        for (int i = 0; i < ranges.length; i++) {
            if (ranges[i] == null) {
                try (FileLock probe = tryLock(i, true)) {
                    if (probe == null) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private @Nullable FileLock tryLock(int range, boolean shared) throws IOException {
        return channel.tryLock(RANGE_BOUNDS[range], RANGE_BOUNDS[range + 1] - RANGE_BOUNDS[range], shared);
    }

    /** Returns whether the file is still open, and its path still leads to it. */
    boolean isInPlace() throws IOException {
        try {
            return channel.isOpen() && Objects.equals(key, FileDisk.keyOf(path));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
