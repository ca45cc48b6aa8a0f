package dev.pando.storage;

import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} backed by the real file system. Only this class and its helpers access files directly. Only
 * their owner can access the files and directories that it creates.
 *
 * <p>Only Pando's own threads should write and sync; see {@link FileDiskFile} for the effect of interrupts.
 *
 * @apiNote Extension point.
 */
public final class FileDisk implements Disk {

    private final FileDiskDirectIo directIo = new FileDiskDirectIo();

    /** Decided by name, so that no failure is mistaken for missing support. */
    private final boolean isWindows;

    /** Whether a file opens its descriptor for reading only when it is first read. */
    private final boolean opensReadersOnDemand;

    /** Creates a disk over all files that this process can access. The instance holds no open resources. */
    public FileDisk() {
        this(System.getProperty("os.name", ""));
    }

    FileDisk(String osName) {
        this(osName.startsWith("Windows"), false);
    }

    private FileDisk(boolean isWindows, boolean opensReadersOnDemand) {
        this.isWindows = isWindows;
        this.opensReadersOnDemand = opensReadersOnDemand;
    }

    /**
     * Returns a disk whose files hold one descriptor instead of two until they are first read. To read a file after it
     * is renamed or deleted, the caller must read it or its size before.
     */
    public FileDisk withReadersOnDemand() {
        return new FileDisk(isWindows, true);
    }

    private File fileOf(Path path, FileChannel writer) throws IOException {
        return new FileDiskFile(path, writer, opensReadersOnDemand);
    }

    /** Returns a disk that only reads, and that therefore works without write access. */
    public static Disk readOnly() {
        return new FileDiskForReading();
    }

    /** Returns whether a disk is the real file system: an instance of this class, or a {@link #readOnly} one. */
    public static boolean isFileSystem(Disk disk) {
        return disk instanceof FileDisk || disk instanceof FileDiskForReading;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path existing = directory.toAbsolutePath().normalize();
        while (existing != null && !Files.exists(existing)) {
            missing.push(existing);
            existing = existing.getParent();
        }
        if (missing.isEmpty() && !Files.isDirectory(directory)) {
            throw new FileAlreadyExistsException(directory.toString());
        }
        // Each directory is made durable before the next one is created, so a process that was killed in this method
        // can have left only the deepest existing directory unsynced.
        if (existing != null) {
            syncParentOfExisting(existing);
        }
        for (Path folder : missing) {
            try {
                PrivateFiles.createDirectories(folder);
            } catch (IOException e) {
                throw FileDiskFile.detectDiskFull(e, folder, 1);
            }
            Path parent = folder.getParent();
            if (parent != null) {
                syncParent(parent);
            }
        }
    }

    /**
     * Makes the name of an existing directory durable. Skips a parent that is read-only, where Pando cannot have
     * created the directory, or unreadable, which cannot be opened for an fsync. Both are valid above a data directory.
     */
    private void syncParentOfExisting(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && Files.isWritable(parent) && Files.isReadable(parent)) {
            syncParent(parent);
        }
    }

    /**
     * Syncs a directory that may not belong to Pando, and so must not get a {@link JournalBarrier}'s file. On Windows,
     * a new directory becomes durable with the first file that is synced in it.
     */
    private void syncParent(Path parent) throws IOException {
        if (!isWindows) {
            syncDirectory(parent);
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        checkPath(directory); // every use of a data directory begins by listing it
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                names.add(String.valueOf(entry.getFileName()));
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (FileSystemException e) {
            // Wine reports a regular file with an error code that the JDK does not expect.
            throw Files.isRegularFile(directory) ? new NotDirectoryException(directory.toString()) : e;
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public File open(Path path) throws IOException {
        try {
            return fileOf(path, FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (AccessDeniedException e) {
            if (!path.toString().endsWith(".file")) {
                throw e;
            }
            // A checkpoint file is never written again, and its state machine may have made it read-only.
            return fileOf(path, FileChannel.open(path, StandardOpenOption.READ));
        }
    }

    @Override
    public File openBlocks(Path path) throws IOException {
        FileChannel channel = openDirect(path, StandardOpenOption.WRITE);
        return channel == null ? open(path) : fileOf(path, channel);
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        FileChannel channel = openDirect(path, StandardOpenOption.READ);
        return channel == null ? open(path) : new FileDiskDirectFile(channel);
    }

    /**
     * Returns null if direct I/O is not possible. On Windows, the JDK leaks a handle whenever it opens a file for
     * direct I/O, so the space of a deleted file would stay in use until the process ends.
     */
    private @Nullable FileChannel openDirect(Path path, StandardOpenOption mode) throws IOException {
        return isWindows ? null : directIo.open(path, mode);
    }

    @Override
    public File create(Path path) throws IOException {
        try {
            return fileOf(
                    path,
                    PrivateFiles.open(
                            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw FileDiskFile.detectDiskFull(e, path, 1);
        }
    }

    @Override
    public boolean link(Path existing, Path link) {
        if (isWindows) {
            // The link of an old checkpoint may not be deletable while the state machine has the file open.
            return false;
        }
        try {
            Files.createLink(link, existing);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false; // if the cause is a full disk or a missing file, the copy reports it
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public boolean moveDirectory(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(Objects.requireNonNull(to.toAbsolutePath().getParent()));
        syncDirectory(Objects.requireNonNull(from.toAbsolutePath().getParent()));
        return true;
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (isWindows) {
            JournalBarrier.flush(this, directory);
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        boolean isDefaultFileSystem = directory.getFileSystem().equals(FileSystems.getDefault());
        // This is called often, and Files.getFileStore looks up the file system on every call.
        if (!isDefaultFileSystem) {
            return Files.getFileStore(directory).getUsableSpace();
        }
        long bytes = directory.toFile().getUsableSpace();
        boolean isUnknown = bytes == 0 && directory.toFile().getTotalSpace() == 0; // as on some FUSE file systems
        return isUnknown ? -1 : bytes;
    }

    @Override
    public Lock lock(Path file) throws IOException {
        return FileDiskLock.acquire(file, false);
    }

    @Override
    public @Nullable Object fileKey(Path path) throws IOException {
        return keyOf(path);
    }

    static @Nullable Object keyOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    @Override
    public boolean canCreateSibling(Path directory) {
        Path parent = directory.toAbsolutePath().getParent();
        try {
            return parent != null
                    && Files.isWritable(parent)
                    && Files.isReadable(parent) // for its fsync
                    && Files.getFileStore(parent).equals(Files.getFileStore(directory));
        } catch (IOException e) {
            return false; // the mount table is unavailable
        }
    }

    /**
     * Checks that a path means what its user intended. Under {@code LC_ALL=C}, for example, the JVM garbles a non-ASCII
     * argument or working directory.
     *
     * @throws StorageException if the locale cannot represent the path, or the working directory of a relative path
     */
    public static void checkPath(Path path) throws StorageException {
        if (path.getFileSystem().equals(FileSystems.getDefault())) {
            FileDiskNames.check(path.toString(), !path.isAbsolute());
        }
    }

    /** Converts a command-line argument to a path, with the check of {@link #checkPath}. */
    public static Path parsePath(String text) throws StorageException {
        FileDiskNames.check(text, false);
        Path path = Path.of(text);
        checkPath(path);
        return path;
    }
}
