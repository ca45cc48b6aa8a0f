package dev.pando.storage.host;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.files.HostLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The disk that a host's replicas share. Any number of files can be open, but only the recently used ones hold
 * descriptors. A file keeps them while it is renamed and after it is deleted, since it could not be reopened.
 * Thread-safe.
 */
final class ReplicaDisk implements Disk {
    static final int MAX_DESCRIPTORS = 400;

    /** A file of a {@link FileDisk} has separate descriptors for writing and reading. */
    static final int DESCRIPTORS_AFTER_READ = 2;

    private final Disk disk;
    private final int descriptorsBeforeRead;
    private final DescriptorLimit limit;
    private final OpenFiles files = new OpenFiles();

    /** A token for the holder of each lock. */
    private final Map<Path, Object> locks = new ConcurrentHashMap<>();

    ReplicaDisk(Disk disk, int maxDescriptors) {
        this.disk = disk instanceof FileDisk real ? real.withReadersOnDemand() : disk;
        this.descriptorsBeforeRead = disk instanceof FileDisk ? 1 : DESCRIPTORS_AFTER_READ;
        this.limit = new DescriptorLimit(maxDescriptors);
    }

    int descriptorsBeforeRead() {
        return descriptorsBeforeRead;
    }

    @Override
    public File open(Path path) throws IOException {
        return track(path, disk::open, false);
    }

    @Override
    public File openBlocks(Path path) throws IOException {
        return track(path, disk::openBlocks, false);
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        return track(path, disk::openToCheck, false);
    }

    @Override
    public File create(Path path) throws IOException {
        return track(path, disk::open, true);
    }

    private File track(Path path, ReplicaFile.Opener opener, boolean isNew) throws IOException {
        limit.enforce(false); // first, so that the new file is not the only one that can be evicted
        try (OpenFiles.Directory directory = files.around(path)) {
            synchronized (directory) {
                File opened = isNew ? disk.create(path) : opener.open(path);
                ReplicaFile file;
                try {
                    file = new ReplicaFile(this, limit, path, disk.fileKey(path), opener);
                } catch (IOException | RuntimeException | Error e) {
                    opened.close();
                    throw e;
                }
                if (isNew) { // any other file with this name was deleted by another program
                    for (ReplicaFile deleted : directory.named(path)) {
                        deleted.markReplaced();
                        directory.remove(deleted);
                    }
                }
                file.adopt(opened);
                directory.add(file);
                return file;
            }
        }
    }

    void closed(ReplicaFile file) {
        try (OpenFiles.Directory directory = files.around(file.path())) {
            synchronized (directory) {
                directory.remove(file);
            }
        }
    }

    @Override
    public boolean link(Path existing, Path link) throws IOException {
        return disk.link(existing, link);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        changeName(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        changeName(path, null);
    }

    /** Renames a file, or deletes it if {@code to} is null. Open files that lose their name stay pinned. */
    private void changeName(Path from, @Nullable Path to) throws IOException {
        try (OpenFiles.Directory directory = files.around(from)) {
            synchronized (directory) {
                List<ReplicaFile> pinned = new ArrayList<>();
                try {
                    pin(directory.named(from), pinned);
                    if (to == null) {
                        disk.delete(from);
                    } else {
                        pin(to.equals(from) ? List.of() : directory.named(to), pinned);
                        disk.rename(from, to);
                    }
                } catch (IOException | RuntimeException | Error e) {
                    pinned.forEach(file -> file.unpin(file.path()));
                    throw e;
                }
                for (ReplicaFile file : pinned) {
                    if (to != null && file.path().equals(from)) {
                        file.unpin(to);
                    } else {
                        directory.remove(file);
                    }
                }
            }
        }
    }

    private static void pin(List<ReplicaFile> named, List<ReplicaFile> pinned) throws IOException {
        for (ReplicaFile file : named) {
            if (file.pin()) {
                pinned.add(file);
            }
        }
    }

    /** Excludes only the other replicas of this host, and creates no file. The host's own lock excludes the rest. */
    @Override
    public Lock lock(Path file) throws IOException {
        Object holder = new Object();
        if (locks.putIfAbsent(file, holder) != null) {
            throw new DataDirectoryInUseException(file);
        }
        return () -> locks.remove(file, holder);
    }

    /** Hides the host's identity file, which makes a data directory reject anyone else who opens a replica. */
    @Override
    public boolean exists(Path path) throws IOException {
        return !path.endsWith(HostLayout.IDENTITY) && disk.exists(path);
    }

    /** Returns false, because a sibling of a replica's directory would outlive the replica. */
    @Override
    public boolean canCreateSibling(Path directory) {
        return false;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return disk.usableBytes(directory);
    }

    @Override
    public @Nullable Object fileKey(Path path) throws IOException {
        return disk.fileKey(path);
    }
}
