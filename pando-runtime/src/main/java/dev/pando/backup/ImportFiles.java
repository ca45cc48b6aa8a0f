package dev.pando.backup;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.permissions.PrivateFiles;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Handles the files of one database import, which turns an application's existing databases into a Pando backup. The
 * import works on copies, in a temporary directory beside the backup, so the originals do not change. Closing deletes
 * that directory. Not thread-safe.
 *
 * <p>A killed import leaves that directory, {@code pando-import-*}, which the operator can delete.
 */
public final class ImportFiles implements AutoCloseable {
    private final Path backup;
    private final Path work;

    /** What shows that a file has changed. */
    private record Stamp(long bytes, FileTime modified) {}

    /** @throws FileAlreadyExistsException if the backup exists */
    public ImportFiles(Path backup, Collection<Path> databases) throws IOException {
        this.backup = withoutLinks(backup.toAbsolutePath());
        for (Path database : databases) {
            checkSource(database);
        }
        if (Files.exists(this.backup, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(backup.toString(), null, "The backup needs a new file name.");
        }
        Path parent = Objects.requireNonNull(this.backup.getParent());
        PrivateFiles.createDirectories(parent);
        this.work = Files.createTempDirectory(parent, "pando-import-");
    }

    /** Resolves the symbolic links of an absolute path, as far as the path exists. */
    private static Path withoutLinks(Path path) throws IOException {
        Path parent = path.getParent();
        if (parent == null || Files.exists(path)) {
            return path.toRealPath();
        }
        return withoutLinks(parent).resolve(path.getFileName()).normalize();
    }

    private void checkSource(Path database) throws IOException {
        if (!Files.exists(database)) {
            throw new NoSuchFileException(database.toString(), null, "The database to import does not exist.");
        }
        if (!Files.isDirectory(database)) {
            throw new IllegalArgumentException(
                    database + " is a file. Give the directory that holds the database's files.");
        }
        if (backup.startsWith(database.toRealPath())) {
            throw new IllegalArgumentException("Write the backup outside the database's directory, " + database + ".");
        }
    }

    /** Creates an empty directory that lasts until the import ends. */
    public Path newDirectory(String name) throws IOException {
        return LocalFiles.makeEmpty(work.resolve(name));
    }

    /** Copies a database into an empty directory. Returns the relative paths of its files. */
    public static Set<Path> copy(Path database, Path target) throws IOException {
        Map<Path, Stamp> before = stamps(database);
        OpenDatabaseCheck.requireClosed(database, before.keySet());
        for (Path name : before.keySet()) {
            Path copy = target.resolve(name);
            Files.createDirectories(Objects.requireNonNull(copy.getParent()));
            try (InputStream in = Files.newInputStream(database.resolve(name))) {
                Files.copy(in, copy); // the copy must be writable, even if the original is not
            }
        }
        if (!stamps(database).equals(before)) {
            throw new IOException(database + " changed while it was being copied. Close the database, and retry.");
        }
        return before.keySet();
    }

    /** Returns the relative paths of the files in a tree. */
    public static Set<Path> namesIn(Path directory) throws IOException {
        return stamps(directory).keySet();
    }

    private static Map<Path, Stamp> stamps(Path directory) throws IOException {
        StampCollector collector = new StampCollector(directory);
        Files.walkFileTree(directory, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, collector);
        return collector.stamps;
    }

    /** Collects the stamps of a tree's files, by relative path. */
    private static final class StampCollector extends SimpleFileVisitor<Path> {
        private final Map<Path, Stamp> stamps = new TreeMap<>();
        private final Path directory;

        /** Skipped, because it exists at the top of a volume and only root can read it. */
        private final Path lostAndFound;

        StampCollector(Path directory) {
            this.directory = directory;
            this.lostAndFound = directory.resolve("lost+found");
        }

        @Override
        public FileVisitResult preVisitDirectory(Path subdirectory, BasicFileAttributes attributes) {
            return subdirectory.equals(lostAndFound) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            if (attributes.isSymbolicLink()) { // the walk follows links, so it reports only broken ones
                throw new IOException(file + " is a link to " + Files.readSymbolicLink(file)
                        + ", which cannot be read. Restore that file, or delete the link if it holds no data.");
            }
            if (attributes.isRegularFile()) {
                stamps.put(directory.relativize(file), new Stamp(attributes.size(), attributes.lastModifiedTime()));
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof FileSystemLoopException) {
                throw new IOException(file + " is a link to a directory that contains it. Delete the link.", failure);
            }
            if (!file.equals(lostAndFound)) {
                throw failure;
            }
            return FileVisitResult.CONTINUE;
        }
    }

    /** Writes a backup of a snapshot. The file appears only once it is complete. Returns its size. */
    public long writeBackup(ClusterId cluster, SnapshotPoint point, InputStream content) throws IOException {
        Path unfinished = PrivateFiles.createFile(work.resolve("backup"));
        try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
            new BackupWriter(new BufferedOutputStream(out), cluster, point, content).finish();
            out.getFD().sync();
        }
        Files.move(unfinished, backup);
        return Files.size(backup);
    }

    @Override
    public void close() throws IOException {
        LocalFiles.delete(work);
    }
}
