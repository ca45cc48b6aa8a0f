package dev.pando.cli.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Prepares the file for a shell's history. Only its owner may read it, because typed lines hold the cluster's data. */
public final class HistoryFile {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private HistoryFile() {}

    /** Returns null, so that no history is saved, if the home directory cannot hold a private file. */
    public static @Nullable Path inHome(String name) {
        try {
            return prepared(Path.of(System.getProperty("user.home"), name));
        } catch (InvalidPathException | IOException e) {
            return null;
        }
    }

    static Path prepared(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return file; // on Windows, a file inherits the home directory's permissions
        }
        Set<StandardOpenOption> create = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Files.newByteChannel(file, create, PosixFilePermissions.asFileAttribute(OWNER_ONLY))
                .close();
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file."); // such as a link to /dev/null
        }
        return Files.setPosixFilePermissions(file, OWNER_ONLY);
    }
}
