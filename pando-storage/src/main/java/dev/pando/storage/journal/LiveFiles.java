package dev.pando.storage.journal;

import dev.pando.storage.StorageException;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LiveFile}s of one replica, and whether one has failed. Shared by the replica and checkpoints. Thread-safe,
 * and has no lock, because the replica may wait for a checkpoint.
 */
final class LiveFiles {
    final long replica;
    final Path directory;

    private final Notices notices;
    private final List<LiveFile> files = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

    LiveFiles(long replica, Path directory, Notices notices) {
        this.replica = replica;
        this.directory = directory;
        this.notices = notices;
    }

    void add(LiveFile file) {
        files.add(file);
    }

    /** Returns a view that is safe to iterate over while it changes. */
    Iterable<LiveFile> all() {
        return files;
    }

    /** Syncs a file. A failure is not thrown: it fails the replica. */
    void sync(LiveFile file) {
        try {
            if (!hasFailed()) {
                file.sync();
            }
        } catch (IOException e) {
            fail(file.path, e);
        }
    }

    /** Closes a file if all its records precede a batch. */
    void closeIfBefore(LiveFile file, long sequence) {
        if (file.closeIfBefore(sequence)) {
            files.remove(file);
        }
    }

    /** Closes the files whose records all precede a batch. */
    void closeBefore(long sequence) {
        files.forEach(file -> closeIfBefore(file, sequence));
    }

    /** Rejects all further changes by the replica. Checkpoints then set its records aside. */
    void fail(Path file, IOException cause) {
        if (failure.compareAndSet(null, new IOException("Writing " + file + " failed: " + cause, cause))) {
            notices.warn(
                    "Writing {} failed: {}. The journal keeps what the replica has acknowledged, and the replica stops"
                            + " at its next write. Check the disk, then resume the replica.",
                    file,
                    cause.toString());
        }
    }

    boolean hasFailed() {
        return failure.get() != null;
    }

    void checkNotFailed() throws StorageException {
        IOException first = failure.get();
        if (first != null) {
            throw new StorageException(first.getMessage() + ".", first);
        }
    }

    /** Accepts changes again. The replica's files must be up to date and durable. */
    void clearFailure() {
        failure.set(null);
    }
}
