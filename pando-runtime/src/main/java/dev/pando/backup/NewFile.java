package dev.pando.backup;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;

/**
 * Writes a backup or an export to a file that only its owner can read. The file gets its name only once it is complete
 * and on disk. Runs on the caller's thread.
 */
public final class NewFile {
    private static final int BUFFER_BYTES = 1 << 16;

    /** The bytes between fsyncs. One fsync of a whole large backup would stall a member that uses the same disk. */
    private static final int SYNC_BYTES = 1 << 20;

    private NewFile() {}

    /** Writes the file's content to a stream, and returns a description of it, which {@link #write} passes on. */
    public interface Content<T> {
        T writeTo(OutputStream out) throws IOException;
    }

    /** @throws FileAlreadyExistsException if the file exists */
    public static <T> T write(Path file, Content<T> content) throws IOException {
        FileDisk.checkPath(file);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file.toString(), null, "Choose another name, or move that file.");
        }
        Path part = file.resolveSibling(file.getFileName() + ".part");
        deleteIfFile(part); // what a killed process has left may be readable by other users
        Object created = null;
        try (FileChannel channel = PrivateFiles.open(part, CREATE_NEW, WRITE)) {
            created = identityOf(part);
            T description = writeDurably(channel, content);
            if (!isSameFile(part, created)) {
                throw new IOException("Another process has begun to write " + file + ". Give each one its own file.");
            }
            Files.move(part, file);
            new FileDisk()
                    .syncDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            return description;
        } catch (IOException | RuntimeException e) {
            try {
                if (created != null && isSameFile(part, created)) {
                    deleteIfFile(part);
                }
            } catch (IOException notDeleted) {
                e.addSuppressed(notDeleted);
            }
            throw e;
        }
    }

    /**
     * Checks the name of a new SQLite file. SQLite would apply the log of an earlier database of that name to it.
     *
     * @throws FileAlreadyExistsException if such a log exists
     */
    public static void requireNoSqliteLog(Path file) throws FileAlreadyExistsException {
        for (String suffix : List.of("-wal", "-journal")) {
            Path log = file.resolveSibling(file.getFileName() + suffix);
            if (Files.exists(log)) {
                throw new FileAlreadyExistsException(
                        log.toString(),
                        null,
                        "SQLite would apply this log of another database to the export. Choose another name, or move"
                                + " the log to its database.");
            }
        }
    }

    /** Returns false if the partial file is gone, or if a second writer took it for a leftover and replaced it. */
    private static boolean isSameFile(Path part, Object identity) throws IOException {
        return Files.exists(part) && identity.equals(identityOf(part));
    }

    /** Returns the file's inode, or its path on a file system that has none. */
    private static Object identityOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return Objects.requireNonNullElse(key, file);
    }

    private static void deleteIfFile(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            Files.delete(path);
        }
    }

    private static <T> T writeDurably(FileChannel channel, Content<T> content) throws IOException {
        OutputStream out = new BufferedOutputStream(syncingStreamTo(channel), BUFFER_BYTES);
        T description = content.writeTo(out);
        out.flush();
        channel.force(true);
        return description;
    }

    private static OutputStream syncingStreamTo(FileChannel channel) {
        return new FilterOutputStream(Channels.newOutputStream(channel)) {
            private long unsyncedBytes;

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                out.write(source, offset, length);
                unsyncedBytes += length;
                if (unsyncedBytes >= SYNC_BYTES) {
                    channel.force(false);
                    unsyncedBytes = 0;
                }
            }
        };
    }
}
