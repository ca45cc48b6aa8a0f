package dev.pando.sqlite.internal.connection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a file that a write or a replacement changes. Reading, linking and {@code chmod} leave them alone.
 *
 * @param identity null on Windows, where no program can replace a file that SQLite has open
 */
record FileStamp(Path file, @Nullable Object identity, long bytes, FileTime modified) {
    static FileStamp of(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileStamp(file, attributes.fileKey(), attributes.size(), attributes.lastModifiedTime());
    }

    /**
     * Sets the file's time back by 1 ms and returns the new stamp, so that even a write in the same clock tick shows.
     * It avoids NIO's setter, which opens and closes the file, and so releases the process's POSIX locks on it.
     */
    FileStamp backdated() throws IOException {
        boolean unused = file.toFile().setLastModified(Math.max(0, modified.toMillis() - 1));
        return of(file);
    }

    boolean isSameFileAs(FileStamp other) {
        return Objects.equals(identity, other.identity);
    }

    boolean isReplaced() throws IOException {
        return !isSameFileAs(of(file));
    }

    boolean isChanged() throws IOException {
        return !equals(of(file));
    }
}
