package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Manages the directories in which state machines keep their own files. Stateless.
 *
 * <p>Pando's other files go through a {@link Disk}, which may be simulated. A store such as RocksDB cannot use that
 * interface, so these directories are always on the real file system.
 */
public final class LocalFiles {

    /** The subdirectory of a data directory for all state machines. A start can rebuild all of its content. */
    public static final String FOLDER = "state-machines";

    private static final String TEMPORARY_PREFIX = "pando-" + FOLDER + "-";

    /**
     * Files up to this size are compared by checksum. Their modification time could miss a change, because they can be
     * restored and overwritten within one tick of the file system's clock.
     */
    private static final int MAX_CHECKSUMMED_BYTES = 64 << 10;

    /** What changes with a file's content. The version is a small file's checksum, or else its modification time. */
    public record Stamp(long bytes, long version) {}

    private LocalFiles() {}

    /** Returns the path if its parent really exists, and otherwise a new temporary directory. */
    public static Path orTemporary(Path path) throws IOException {
        Path parent = Objects.requireNonNull(path.toAbsolutePath().getParent());
        if (Files.isDirectory(parent)) {
            return path;
        }
        return temporary();
    }

    static boolean exists(Path path) {
        return Files.exists(path);
    }

    /** Returns whether a directory exists both on the real file system and on a member's disk. */
    public static boolean existsOn(Disk disk, Path directory) throws IOException {
        return Files.isDirectory(directory) && disk.exists(directory);
    }

    public static Path temporary() throws IOException {
        return Files.createTempDirectory(TEMPORARY_PREFIX);
    }

    /** Returns whether a directory is a result of {@link #temporary}, which no later process finds. */
    public static boolean isTemporary(Path directory) {
        return String.valueOf(directory.getFileName()).startsWith(TEMPORARY_PREFIX);
    }

    /** Creates an empty, private directory in place of whatever has its path. Returns its real path. */
    public static Path makeEmpty(Path directory) throws IOException {
        delete(directory);
        PrivateFiles.createDirectories(Objects.requireNonNull(directory.getParent()));
        return PrivateFiles.createDirectory(directory).toRealPath();
    }

    /** Deletes a file or a tree, if it exists, without following symbolic links. */
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    delete(child);
                }
            }
        }
        Files.deleteIfExists(path);
    }

    /** Deletes the children that match, and then the directory if it is an empty, ordinary one. */
    public static void deleteMatching(Path directory, Predicate<Path> which) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                if (which.test(child)) {
                    delete(child);
                }
            }
        }
        try {
            if (!Files.isSymbolicLink(directory)) {
                Files.delete(directory);
            }
        } catch (FileSystemException e) {
            // The directory is a mount point, or holds other files.
        }
    }

    /** Returns the total size of the files in a tree. A running store may delete files meanwhile. */
    public static long totalBytes(Path path) throws IOException {
        try {
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                return Files.size(path);
            }
            long bytes = 0;
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    bytes += totalBytes(child);
                }
            }
            return bytes;
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /** Returns the stamps of the files in a tree, by relative path. */
    public static Map<Path, Stamp> stamps(Path directory) throws IOException {
        Map<Path, Stamp> stamps = new TreeMap<>();
        addStamps(directory, directory, stamps);
        return stamps;
    }

    private static void addStamps(Path root, Path path, Map<Path, Stamp> stamps) throws IOException {
        try {
            if (Files.isRegularFile(path)) {
                stamps.put(root.relativize(path), stampOf(path, MAX_CHECKSUMMED_BYTES));
            } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                try (Stream<Path> children = Files.list(path)) {
                    for (Path child : children.toList()) {
                        addStamps(root, child, stamps);
                    }
                }
            }
        } catch (NoSuchFileException e) {
            // A running store has deleted the file.
        }
    }

    static Stamp stampOf(Path file, long maxChecksummedBytes) throws IOException {
        long bytes = Files.size(file);
        if (bytes == 0 || bytes > maxChecksummedBytes) { // reading an empty lock file would release its lock
            return new Stamp(bytes, modifiedNanos(file));
        }
        CRC32C checksum = new CRC32C();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(file), checksum)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return new Stamp(bytes, checksum.getValue());
    }

    /** Returns the relative paths of the files that were added, changed or deleted since {@link #stamps}. */
    public static Set<Path> changedSince(Map<Path, Stamp> before, Path directory) throws IOException {
        Map<Path, Stamp> after = stamps(directory);
        Set<Path> changed = new TreeSet<>(before.keySet());
        changed.addAll(after.keySet());
        changed.removeIf(file -> Objects.equals(before.get(file), after.get(file)));
        return changed;
    }

    static long modifiedNanos(Path file) throws IOException {
        return Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS);
    }
}
