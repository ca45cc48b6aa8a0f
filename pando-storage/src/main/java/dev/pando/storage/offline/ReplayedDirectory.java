package dev.pando.storage.offline;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.journal.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives offline tools an up-to-date view of a data directory. For a host's replica, it locks the host and replays the
 * host's journal, without which a stale log would look intact. Any other directory is passed through. Not thread-safe.
 *
 * @param disk the disk through which the directory must be used
 * @param path the path under which the directory must be used
 * @param group the name of the replica's group; null if the directory belongs to no host
 * @param refusal why the replay could not bring the directory up to date, and what to do; null if it could
 * @param isInMemory whether changes to the disk stay in memory
 * @param lock the host's lock, which {@link #close} releases
 */
public record ReplayedDirectory(
        Disk disk,
        Path path,
        @Nullable String group,
        @Nullable String refusal,
        boolean isInMemory,
        Disk.Lock lock) implements AutoCloseable {

    /**
     * Replays in memory, which also works on a read-only disk.
     *
     * @throws DataDirectoryInUseException if the replica's host is running
     * @throws StorageException if the host would not start
     */
    public static ReplayedDirectory inMemory(Disk disk, Path path) throws IOException {
        return open(disk, path, true);
    }

    /** Like {@link #inMemory}, but replays into the files of all the host's replicas, as the host's start would. */
    public static ReplayedDirectory onDisk(Disk disk, Path path) throws IOException {
        return open(disk, path, false);
    }

    private static ReplayedDirectory open(Disk disk, Path path, boolean isInMemory) throws IOException {
        Path hostPath = HostLayout.hostOf(disk, path);
        if (hostPath == null) {
            return new ReplayedDirectory(disk, path, null, null, false, () -> {});
        }
        Path replica = asHostNamesIt(disk, hostPath, path);
        StoppedHost host = isInMemory
                ? StoppedHost.inMemory(disk, hostPath, InMemoryNotices.TO_LOGGER)
                : StoppedHost.onDisk(disk, hostPath);
        String group = null;
        String refusal = null;
        for (ReplicaRecord record : host.directory().records()) {
            if (host.directory().pathOf(record).equals(replica)) {
                group = record.group();
                refusal = host.replayed().refusals().get(record.number());
            }
        }
        return new ReplayedDirectory(host.directory().replicaDisk(), replica, group, refusal, isInMemory, host::close);
    }

    /** The replay must know the files by the same names as the caller does. */
    private static Path asHostNamesIt(Disk disk, Path hostPath, Path path) throws IOException {
        Path replica = path.normalize();
        if (hostPath.resolve(HostLayout.REPLICAS).equals(replica.getParent())) {
            return replica;
        }
        return disk.exists(path) ? path.toRealPath() : path.toAbsolutePath().normalize();
    }

    /** Like {@link #inMemory}, but also opens a replica that its running host has fenced. */
    static ReplayedDirectory forReading(Disk disk, Path path) throws IOException {
        try {
            return inMemory(disk, path);
        } catch (DataDirectoryInUseException inUse) {
            Path hostPath = Objects.requireNonNull(HostLayout.hostOf(disk, path));
            Path replica = asHostNamesIt(disk, hostPath, path);
            FencedReplica fenced = FencedReplica.find(disk, hostPath, replica).orElseThrow(() -> inUse);
            if (Journal.hasSetAside(disk, fenced.host(), fenced.record())) {
                throw inUse; // only a replay can complete the files
            }
            return new ReplayedDirectory(
                    fenced.host().replicaDisk(), replica, fenced.record().group(), null, true, fenced);
        }
    }

    /** Returns a replica of a host that the caller keeps open. */
    static ReplayedDirectory of(StoppedHost host, ReplicaRecord record, boolean isInMemory) {
        String refusal = host.replayed().refusals().get(record.number());
        return new ReplayedDirectory(
                host.directory().replicaDisk(),
                host.directory().pathOf(record),
                record.group(),
                refusal,
                isInMemory,
                () -> {});
    }

    /** @throws StorageException if the replay could not bring the directory up to date */
    public void checkMayStart() throws StorageException {
        if (refusal != null) {
            throw new StorageException(refusal);
        }
    }

    /** Releases the host's lock, if any. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}
