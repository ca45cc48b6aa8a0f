package dev.pando.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file system interface through which a member does all file access, so that it can also run on a simulated disk.
 *
 * <p>Durability contract: a write is not durable until {@link File#sync} returns. In a crash, each sector written since
 * the last sync may be kept, lost or torn, in any order. Creating, renaming or deleting a file is not durable until
 * {@link #syncDirectory} returns for its directory. The caller must not retry a failed write or sync, because the
 * operating system may have dropped the data while marking it clean.
 *
 * <p>Implementations must be callable from any thread.
 *
 * @apiNote Extension point.
 */
public interface Disk {
    /** The block size for {@link #openBlocks}, in bytes. A power of two. */
    int BLOCK_BYTES = 4096;

    /**
     * Durably creates a directory and any missing parents. Also completes an earlier call whose process was killed: a
     * directory that such a call created is durable when this call returns.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the path exists and is not a directory
     */
    void createDirectories(Path directory) throws IOException;

    /**
     * Returns the sorted names in a directory, or an empty list if the directory does not exist.
     *
     * @throws java.nio.file.NotDirectoryException if the path is not a directory
     */
    List<String> list(Path directory) throws IOException;

    boolean exists(Path path) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws NoSuchFileException if the file does not exist
     */
    File open(Path path) throws IOException;

    /**
     * Like {@link #open}, for a file that is written in whole blocks. The caller writes from direct buffers, and the
     * position, length and memory address of every write are multiples of {@link #BLOCK_BYTES}. This allows direct I/O,
     * since a log that is written once and rarely read gains nothing from the page cache.
     */
    default File openBlocks(Path path) throws IOException {
        return open(path);
    }

    /**
     * Like {@link #open}, for a file that is only read, once, to verify it or to send it to a peer. Where possible,
     * reads bypass the page cache, so they return what is on the disk and do not evict other cached data.
     */
    default File openToCheck(Path path) throws IOException {
        return open(path);
    }

    /**
     * Creates a file and opens it for reading and writing.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     * @throws DiskFullException if the disk is full
     */
    File create(Path path) throws IOException;

    /**
     * Creates a hard link. One of the two paths may belong to a state machine, which uses the file system directly.
     *
     * @return false (the default) if no link can be made, so that the caller must copy the file
     */
    default boolean link(Path existing, Path link) throws IOException {
        return false;
    }

    /**
     * Atomically renames a file within its directory, replacing any file that has the new name.
     *
     * @throws java.nio.file.AccessDeniedException on Windows, if the file to replace is open
     */
    void rename(Path from, Path to) throws IOException;

    /**
     * Atomically and durably moves a directory, in which no file is open, to a path that does not exist.
     *
     * @return false (the default) if this disk cannot move directories, so that the caller must leave it in place
     */
    default boolean moveDirectory(Path from, Path to) throws IOException {
        return false;
    }

    /**
     * Deletes a file if it exists. On Windows, an open file may stay listed until it is closed; until then, access to
     * its name is denied and the deletion cannot become durable.
     */
    void delete(Path path) throws IOException;

    /** Makes all file creations, renames and deletions in a directory durable. See {@link JournalBarrier} for Windows. */
    void syncDirectory(Path directory) throws IOException;

    /** Returns the free space on a directory's disk in bytes, or -1 if unknown. A quota may allow less. */
    default long usableBytes(Path directory) throws IOException {
        return -1;
    }

    /**
     * Returns a value that identifies a file or directory whatever its name, such as its inode; null if the file system
     * has none. The value may be reused once the file is deleted and closed.
     *
     * @throws NoSuchFileException if the path does not exist
     */
    default @Nullable Object fileKey(Path path) throws IOException {
        if (!exists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        return null;
    }

    /** Returns whether a sibling of this directory can be created, on the same file system. False for a mount point. */
    default boolean canCreateSibling(Path directory) throws IOException {
        return directory.toAbsolutePath().getParent() != null;
    }

    /**
     * Takes the exclusive lock on a data directory. Any further call, from this process or another, fails until the
     * lock is closed or its process exits.
     *
     * @throws DataDirectoryInUseException if the lock is already held
     */
    Lock lock(Path file) throws IOException;

    /** An open file. Several threads may read it while one thread writes. */
    interface File extends AutoCloseable {
        /**
         * Reads into {@code target} from {@code position} until the buffer is full or the file ends.
         *
         * @return the number of bytes read; less than the buffer's remaining space only at the end of the file
         */
        int read(ByteBuffer target, long position) throws IOException;

        /**
         * Writes all of {@code source} at {@code position}, extending the file if needed.
         *
         * @throws DiskFullException if the disk is full; part of the data may have been written
         */
        void write(ByteBuffer source, long position) throws IOException;

        /**
         * Makes all written data durable, with the metadata needed to read it back (like {@code fdatasync}).
         *
         * @throws DiskFullException if the disk turns out to be full
         */
        void sync() throws IOException;

        long size() throws IOException;

        /** Truncates the file to {@code size}, which must not exceed its current size. */
        void truncate(long size) throws IOException;

        @Override
        void close() throws IOException;
    }

    /** A held lock. Closing it releases the lock. */
    interface Lock extends AutoCloseable {
        /**
         * Takes the lock again in case its file was deleted or the operating system dropped it.
         *
         * @throws DataDirectoryInUseException if another member has taken the lock in the meantime
         */
        default void renew() throws IOException {}

        @Override
        void close() throws IOException;
    }
}
