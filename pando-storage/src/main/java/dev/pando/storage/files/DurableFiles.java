package dev.pando.storage.files;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;

/** Writes small files and deletes directory trees. Each method that changes the disk says what is durable. Stateless. */
public final class DurableFiles {
    /** Ends the name of a file that is still being written. */
    public static final String UNFINISHED = ".new";

    /** An empty file that a start keeps. Releases that do not maintain ceilings delete it as unfinished. */
    public static final String CEILINGS_MARKER = "ceilings" + UNFINISHED;

    private DurableFiles() {}

    /** Creates or replaces a file atomically and durably. On a full disk, it leaves nothing behind. */
    public static void replace(Disk disk, Path directory, String name, byte[] content) throws IOException {
        Path unfinished = directory.resolve(name + UNFINISHED);
        disk.delete(unfinished);
        try (Disk.File file = disk.create(unfinished)) {
            file.write(ByteBuffer.wrap(content), 0);
            file.sync();
        } catch (DiskFullException e) {
            disk.delete(unfinished);
            throw e;
        }
        disk.rename(unfinished, directory.resolve(name));
        disk.syncDirectory(directory);
    }

    /** Durably overwrites an existing file in place. A crash may tear it. */
    public static void overwrite(Disk disk, Path path, byte[] content) throws IOException {
        try (Disk.File file = disk.open(path)) {
            file.write(ByteBuffer.wrap(content), 0);
            file.truncate(content.length);
            file.sync();
        }
    }

    /** Creates a file, or overwrites it in place. A crash may tear the file, or undo the write. */
    public static void overwriteWithoutSync(Disk disk, Path path, byte[] content) throws IOException {
        try (Disk.File file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            file.write(ByteBuffer.wrap(content), 0);
            if (file.size() > content.length) {
                file.truncate(content.length);
            }
        }
    }

    public static long sizeOf(Disk disk, Path path) throws IOException {
        try (Disk.File file = disk.open(path)) {
            return file.size();
        }
    }

    /** Deletes a file or a directory tree, if it exists. The caller must fsync the parent directory. */
    public static void delete(Disk disk, Path path) throws IOException {
        if (disk.exists(path) && isDirectory(disk, path)) {
            for (String name : disk.list(path)) {
                delete(disk, path.resolve(name));
            }
            disk.syncDirectory(path);
        }
        disk.delete(path);
    }

    /** Returns false only if the path is a file. */
    public static boolean isDirectory(Disk disk, Path path) throws IOException {
        try {
            List<String> unused = disk.list(path);
            return true;
        } catch (NotDirectoryException e) {
            return false;
        }
    }
}
