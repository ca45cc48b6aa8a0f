package dev.pando.storage.directory;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Copies files and directories, recursively and durably. Not thread-safe.
 *
 * @param linked the files to hard-link instead, if the disk can
 */
record FolderCopy(Disk disk, boolean copiesUnfinished, Set<Path> linked) {
    /** The directory that a file system keeps in its root, usually readable only by root. */
    static final String LOST_AND_FOUND = "lost+found";

    private static final int BUFFER_BYTES = 1 << 20;

    /** Returns the size of a copy of some entries of a directory, without the files to link. */
    long bytes(Path from, List<String> names) throws IOException {
        long bytes = 0;
        for (String name : names) {
            Path path = from.resolve(name);
            if (isCopied(name) && !linked.contains(path)) {
                bytes += DurableFiles.isDirectory(disk, path)
                        ? bytes(path, disk.list(path))
                        : DurableFiles.sizeOf(disk, path);
            }
        }
        return bytes;
    }

    private boolean isCopied(String name) {
        return !name.equals(LOST_AND_FOUND) && (copiesUnfinished || !name.endsWith(DurableFiles.UNFINISHED));
    }

    /**
     * Copies some entries of a directory, in order. A failed copy is deleted if possible, to free its disk space.
     *
     * @param to a directory that does not exist
     */
    void copy(Path from, List<String> names, Path to) throws IOException {
        try {
            copyFolder(from, names, to);
        } catch (IOException e) {
            try {
                delete(to);
            } catch (IOException notDeleted) {
                e.addSuppressed(notDeleted);
            }
            throw e;
        }
    }

    private void copyFolder(Path from, List<String> names, Path to) throws IOException {
        disk.createDirectories(to);
        for (String name : names) {
            if (isCopied(name)) {
                copyOne(from.resolve(name), to.resolve(name));
            }
        }
        disk.syncDirectory(to);
    }

    /** Deletes in reverse order, so that the file that was copied last never outlives the others. */
    private void delete(Path path) throws IOException {
        List<String> names = DurableFiles.isDirectory(disk, path) ? disk.list(path) : List.of();
        for (int i = names.size() - 1; i >= 0; i--) {
            delete(path.resolve(names.get(i)));
        }
        disk.delete(path);
    }

    private void copyOne(Path from, Path to) throws IOException {
        if (DurableFiles.isDirectory(disk, from)) {
            copyFolder(from, disk.list(from), to);
            return;
        }
        if (linked.contains(from)) {
            boolean isLinked = disk.link(from, to);
            if (isLinked) {
                return;
            }
            if (!AsideCopy.fits(
                    DurableFiles.sizeOf(disk, from), disk.usableBytes(Objects.requireNonNull(to.getParent())))) {
                throw new DiskFullException(from + " can be neither linked nor copied.");
            }
        }
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, DurableFiles.sizeOf(disk, from) + 1));
        try (Disk.File source = disk.open(from);
                Disk.File target = disk.create(to)) {
            long position = 0;
            while (source.read(buffer.clear(), position) > 0) {
                int length = buffer.position();
                target.write(buffer.flip(), position);
                position += length;
            }
            target.sync();
        }
    }
}
