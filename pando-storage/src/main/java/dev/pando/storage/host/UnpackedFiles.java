package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The files that are created from a {@link ReplicaImage}. They take their disk space at once, but count only when
 * {@link #publish} has given the replica a catalog file. Until then, a start ignores them. Not thread-safe.
 */
final class UnpackedFiles {
    private final Disk disk;
    private final Path directory;
    private final CatalogFile catalogFile;
    private final Path unfinishedRecord;
    private final Path record;
    private final Set<Path> parents = new TreeSet<>();

    /** Open until they are synced, because only an open descriptor is sure to see a failed write-back. */
    private final List<Disk.File> unsynced = new ArrayList<>();

    UnpackedFiles(Disk disk, Path directory, CatalogFile catalogFile, boolean isTrashed) {
        this.disk = disk;
        this.directory = directory;
        this.catalogFile = catalogFile;
        this.record = isTrashed ? catalogFile.trashedPath() : catalogFile.path();
        this.unfinishedRecord = record.resolveSibling(record.getFileName() + DurableFiles.UNFINISHED);
    }

    void write(ReplicaImage image) throws IOException {
        delete(); // an earlier attempt may have left files
        for (String name : image.directories) {
            if (image.directories.stream().noneMatch(other -> other.startsWith(name + "/"))) {
                disk.createDirectories(ReplicaImage.resolve(directory, name));
            }
        }
        for (Map.Entry<String, FileImage> file : image.files.entrySet()) {
            Path path = ReplicaImage.resolve(directory, file.getKey());
            ByteBuffer content = ByteBuffer.allocate(file.getValue().size());
            file.getValue().read(content, 0);
            create(path, content.flip());
            parents.add(Objects.requireNonNull(path.getParent()));
        }
        create(unfinishedRecord, ByteBuffer.wrap(CatalogFile.encode(image.record)));
    }

    private void create(Path path, ByteBuffer content) throws IOException {
        Disk.File file = disk.create(path);
        unsynced.add(file);
        file.write(content, 0);
    }

    /** Makes the files durable, and then the catalog file. Needs no disk space, and must not be retried. */
    void publish() throws IOException {
        for (Disk.File file : unsynced) {
            file.sync();
        }
        close();
        for (Path parent : parents) {
            disk.syncDirectory(parent);
        }
        disk.rename(unfinishedRecord, record);
        disk.syncDirectory(catalogFile.catalog());
    }

    /** Durably deletes the files of any attempt that was not published. */
    void delete() throws IOException {
        close();
        disk.delete(unfinishedRecord);
        if (disk.exists(directory)) {
            DurableFiles.delete(disk, directory);
            disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
        }
    }

    void close() throws IOException {
        while (!unsynced.isEmpty()) {
            unsynced.remove(0).close();
        }
    }
}
