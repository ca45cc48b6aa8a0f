package dev.pando.storage.directory;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.internal.LockFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Protects the directory of a host's replica from members and tools outside that host. The host's own replicas are
 * not affected, because the disk that it gives them hides the host's identity file. Stateless.
 */
final class ReplicaGuard {
    private ReplicaGuard() {}

    /**
     * Locks a data directory. For a replica, that is the lock of its host, which then cannot start.
     *
     * @throws DataDirectoryInUseException if the member or its host is running
     * @throws StorageException if the host's journal has not been replayed
     */
    static Disk.Lock lock(Disk disk, Path directory) throws IOException {
        Path host = HostLayout.hostOf(disk, directory);
        if (host == null) {
            return disk.lock(directory.resolve(LockFiles.LOCK));
        }
        Disk.Lock lock = HostLayout.lock(disk, host);
        try {
            if (HostLayout.hasUnreplayedJournal(disk, host)) {
                throw new StorageException(directory + " may be out of date, because the journal of its host in " + host
                        + " has not been replayed. Nothing was changed. Start that host and stop it gracefully, then"
                        + " try again.");
            }
            return lock;
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    /** @throws StorageException if a new member in this directory would be among a host's replicas */
    static void checkMayCreate(Disk disk, Path directory) throws IOException {
        Path host = HostLayout.hostOf(disk, directory);
        if (host != null) {
            throw new StorageException(directory + " is among the replicas of the host in " + host
                    + ", which only that host may create. Nothing was changed. Specify another directory.");
        }
    }
}
