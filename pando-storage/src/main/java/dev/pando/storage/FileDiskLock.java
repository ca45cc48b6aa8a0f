package dev.pando.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.pando.storage.internal.LockFiles;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The lock on a data directory of the real file system. Thread-safe.
 *
 * <p>A lock on one file is not enough. An operator may delete the file, and on POSIX a process loses all its locks on a
 * file when it closes any descriptor of that file. A caller must therefore pass three checks, and changes nothing until
 * it has:
 *
 * <ol>
 *   <li>The JVM's table of file locks has no entry for the directory itself. All class loaders share that table, so a
 *       second one is refused before it opens a lock file.
 *   <li>No other process locks the {@linkplain FileDiskOwner owner file}, or is named in it and has it open.
 *   <li>No other process locks the lock file. Older versions of Pando check only this, so {@link #renew} restores it.
 * </ol>
 */
final class FileDiskLock implements Disk.Lock {
    /** The lock files held through this class loader. Covers file systems that cannot lock a directory. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    /**
     * Channels to lock files that an older version of Pando in this JVM has locked. Closing one would drop that lock,
     * so it stays open until a later attempt finds the file unlocked.
     */
    private static final Map<Path, FileDiskLockedFile> KEPT_OPEN = new ConcurrentHashMap<>();

    private final Path file;
    private final Path ownerFile;
    private final Path realFile;
    private final boolean isShared;

    /** Holds the entry in the JVM's table; null if directories cannot be locked, as on Windows. */
    private @Nullable FileChannel directory;

    /** Null if the lock is shared and the lock file does not exist. */
    private @Nullable FileDiskLockedFile locked;

    /** Null if the lock is shared, or if the owner file could not be created yet. */
    private @Nullable FileDiskLockedFile owner;

    private boolean isClosed;

    private FileDiskLock(Path file, Path realFile, boolean isShared) {
        this.file = file;
        this.ownerFile = file.resolveSibling(LockFiles.OWNER);
        this.realFile = realFile;
        this.isShared = isShared;
    }

    /** @param isShared whether to admit readers in other processes; nothing is then created or written */
    static Disk.Lock acquire(Path file, boolean isShared) throws IOException {
        Path folder = file.toAbsolutePath().resolveSibling(".").toRealPath();
        FileDiskLock lock = new FileDiskLock(file, folder.resolve(String.valueOf(file.getFileName())), isShared);
        if (!LOCKED.add(lock.realFile)) {
            throw new DataDirectoryInUseException(file);
        }
        try {
            lock.acquire(folder);
            return lock;
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    private synchronized void acquire(Path folder) throws IOException {
        lockInThisJvm(folder);
        checkNoOwner();
        if (isShared && Files.notExists(file)) {
            return;
        }
        FileDiskLockedFile kept = KEPT_OPEN.remove(realFile);
        if (kept != null) {
            boolean unused = tryLock(kept);
            kept.close();
        }
        FileDiskLockedFile opened = openLockFile();
        if (!tryLock(opened)) {
            opened.close();
            throw new DataDirectoryInUseException(file);
        }
        locked = opened;
        if (!isShared) {
            createOwnerFile();
        }
    }

    private void lockInThisJvm(Path folder) throws DataDirectoryInUseException {
        try {
            directory = FileChannel.open(folder, READ);
            directory.tryLock(0, Long.MAX_VALUE, true);
        } catch (OverlappingFileLockException e) {
            throw new DataDirectoryInUseException(file);
        } catch (IOException | UnsupportedOperationException e) {
            // The other checks remain.
        }
    }

    private void checkNoOwner() throws IOException {
        try (FileChannel channel = FileChannel.open(ownerFile, READ)) {
            // The name is checked first: a probing lock could get in the way of an owner that is renewing its own.
            if (FileDiskOwner.isHeldByAnotherProcess(ownerFile, channel)
                    || channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw new DataDirectoryInUseException(file);
            }
        } catch (OverlappingFileLockException e) {
            throw new DataDirectoryInUseException(file);
        } catch (NoSuchFileException | AccessDeniedException e) {
            // The lock file decides.
        }
    }

    private FileDiskLockedFile openLockFile() throws IOException {
        FileChannel channel = isShared ? FileChannel.open(file, READ) : PrivateFiles.open(file, CREATE, READ, WRITE);
        return new FileDiskLockedFile(file, channel, isShared);
    }

    /** If this method throws, the caller must not close the file. */
    private boolean tryLock(FileDiskLockedFile opened) throws IOException {
        try {
            return opened.tryLock();
        } catch (OverlappingFileLockException e) {
            KEPT_OPEN.put(realFile, opened);
            throw new DataDirectoryInUseException(file);
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Replaces any earlier owner file, which may belong to another user. Called with the lock file held. */
    private void createOwnerFile() {
        try {
            Files.deleteIfExists(ownerFile);
            FileDiskLockedFile created =
                    new FileDiskLockedFile(ownerFile, PrivateFiles.open(ownerFile, CREATE_NEW, READ, WRITE), false);
            owner = created;
            boolean unused = created.tryLock(); // fails only while another process probes; renew() retries
            FileDiskOwner.write(created.channel());
        } catch (IOException e) {
            // A member must start on a full disk too. renew() retries.
        }
    }

    @Override
    public synchronized void renew() throws IOException {
        if (isClosed || isShared) {
            return;
        }
        FileDiskLockedFile current = locked;
        if (current == null || !current.isInPlace()) {
            locked = null;
            closeIfPresent(current);
            current = openLockFile();
        }
        boolean isHeld = tryLockOrForget(current);
        if (!isHeld && current.isLockedByWriter()) {
            throw new DataDirectoryInUseException(file);
        }
        renewOwnerFile();
    }

    private boolean tryLockOrForget(FileDiskLockedFile current) throws IOException {
        locked = null; // tryLock disposes of the file if it throws
        boolean isHeld = tryLock(current);
        locked = current;
        return isHeld;
    }

    private void renewOwnerFile() throws IOException {
        FileDiskLockedFile current = owner;
        if (current == null || !current.isInPlace()) {
            owner = null;
            closeIfPresent(current);
            createOwnerFile();
        } else if (current.tryLock() && current.channel().size() == 0) {
            FileDiskOwner.write(current.channel());
        }
    }

    @Override
    @SuppressWarnings("try") // the resources are listed only to close all of them, whichever fails
    public synchronized void close() throws IOException {
        if (isClosed) {
            return; // another caller may hold the lock by now
        }
        isClosed = true;
        try (FileChannel last = directory;
                FileDiskLockedFile second = locked;
                FileDiskLockedFile first = owner) {
            deleteOwnerFile();
        } finally {
            LOCKED.remove(realFile);
        }
    }

    private void deleteOwnerFile() {
        try {
            if (owner != null && owner.isInPlace()) {
                Files.delete(ownerFile);
            }
        } catch (IOException e) {
            // Harmless: the file does not count once it is closed.
        }
    }

    private static void closeIfPresent(@Nullable FileDiskLockedFile file) throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
