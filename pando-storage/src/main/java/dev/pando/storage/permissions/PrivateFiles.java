package dev.pando.storage.permissions;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files and directories that only their owner can access, whatever the umask and the parent's mode. Stateless.
 *
 * <p>The mode is set by the call that creates the file, so no other user can open the file before. An existing file or
 * directory keeps its mode. On a file system without POSIX modes, as on Windows, a new file inherits the access rules
 * of its directory.
 *
 * <p>A library such as SQLite or RocksDB chooses the modes of its files, so it must be given a private directory.
 */
public final class PrivateFiles {
    private static final String FILE_MODE = "rw-------";
    private static final String DIRECTORY_MODE = "rwx------";

    private PrivateFiles() {}

    /** Like {@link Files#createFile}. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, attributes(file, FILE_MODE));
    }

    /** Like {@link FileChannel#open}, with options that may create the file. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), attributes(file, FILE_MODE));
    }

    /** Like {@link Files#createDirectory}. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, attributes(directory, DIRECTORY_MODE));
    }

    /** Like {@link Files#createDirectories}, and also accepts a symbolic link to a directory. */
    public static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, attributes(directory, DIRECTORY_MODE));
        }
    }

    private static FileAttribute<?>[] attributes(Path path, String mode) {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return new FileAttribute<?>[0];
        }
        return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))};
    }
}
