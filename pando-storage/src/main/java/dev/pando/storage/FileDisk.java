package dev.pando.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} backed by the real file system. Only this class and its helpers access files directly.
 *
 * <p>Only Pando's own threads should write and sync; see {@link FileDiskFile} for the effect of interrupts.
 */
public final class FileDisk implements Disk {
    /** The locks held by this process. The operating system does not stop a process from locking a file twice. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final FileDiskDirectIo directIo = new FileDiskDirectIo();

    /** False only on Windows. Decided by name, so that no failure is mistaken for missing support. */
    private final boolean canSyncDirectories;

    /** Creates a disk over all files that this process can access. The instance holds no open resources. */
    public FileDisk() {
        this(System.getProperty("os.name", ""));
    }

    FileDisk(String osName) {
        canSyncDirectories = !osName.startsWith("Windows");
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
                Files.createDirectories(folder);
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
        if (canSyncDirectories) {
            syncDirectory(parent);
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                names.add(String.valueOf(entry.getFileName()));
            }
        } catch (NoSuchFileException e) {
            return List.of();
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
        return new FileDiskFile(path, FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public File openBlocks(Path path) throws IOException {
        FileChannel channel = directIo.open(path, StandardOpenOption.WRITE);
        return channel == null ? open(path) : new FileDiskFile(path, channel);
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        FileChannel channel = directIo.open(path, StandardOpenOption.READ);
        return channel == null ? open(path) : new FileDiskDirectFile(channel);
    }

    @Override
    public File create(Path path) throws IOException {
        try {
            return new FileDiskFile(
                    path,
                    FileChannel.open(
                            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw FileDiskFile.detectDiskFull(e, path, 1);
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!canSyncDirectories) {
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
        return isDefaultFileSystem
                ? directory.toFile().getUsableSpace()
                : Files.getFileStore(directory).getUsableSpace();
    }

    @Override
    public Lock lock(Path file) throws IOException {
        return lock(file, false);
    }

    /** @param isShared whether to take a shared read lock; the file must then exist, and is not written */
    static Lock lock(Path file, boolean isShared) throws IOException {
        Path name = file.toAbsolutePath();
        Path folder = name.getParent();
        Path key = folder == null ? name : folder.toRealPath().resolve(String.valueOf(name.getFileName()));
        // Check before opening the file: on POSIX, closing any channel to a file releases all of the process's locks on
        // it.
        if (!LOCKED.add(key)) {
            throw new DataDirectoryInUseException(file);
        }
        try {
            FileChannel channel = lockedChannel(file, isShared);
            return () -> unlock(channel, key);
        } catch (IOException | RuntimeException e) {
            LOCKED.remove(key);
            throw e;
        }
    }

    private static FileChannel lockedChannel(Path file, boolean isShared) throws IOException {
        FileChannel channel = isShared
                ? FileChannel.open(file, StandardOpenOption.READ)
                : FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (tryLock(channel, isShared) == null) {
                throw new DataDirectoryInUseException(file);
            }
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static void unlock(FileChannel channel, Path key) throws IOException {
        if (channel.isOpen()) { // if already closed, another caller may hold the lock by now
            try {
                channel.close();
            } finally {
                LOCKED.remove(key);
            }
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel, boolean isShared) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, isShared);
        } catch (OverlappingFileLockException e) {
            return null; // held by this process, through another class loader
        }
    }
}
