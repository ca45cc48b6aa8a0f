package dev.pando.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A read-only {@link Disk} backed by the real file system. It opens files only for reading, so it also works on a
 * failing disk that was remounted read-only. Operations that would change anything throw
 * {@link ReadOnlyFileSystemException}.
 */
final class FileDiskForReading implements Disk {
    private final FileDisk files = new FileDisk();

    @Override
    public List<String> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public boolean exists(Path path) {
        return files.exists(path);
    }

    @Override
    public File open(Path path) throws IOException {
        return new FileDiskFile(path, FileChannel.open(path, StandardOpenOption.READ), false);
    }

    /** Takes a shared lock, which excludes members but admits readers in other processes. Creates no file. */
    @Override
    public Lock lock(Path file) throws IOException {
        return FileDiskLock.acquire(file, true);
    }

    @Override
    public void createDirectories(Path directory) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public File create(Path path) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void rename(Path from, Path to) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void delete(Path path) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void syncDirectory(Path directory) {
        throw new ReadOnlyFileSystemException();
    }
}
