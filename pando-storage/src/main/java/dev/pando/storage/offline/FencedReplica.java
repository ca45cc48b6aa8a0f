package dev.pando.storage.offline;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.host.Standing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Lets an offline tool, such as an export, read a fenced replica while its host is running.
 *
 * <p>Such a tool normally locks the host's directory, which a running host prevents. But a {@linkplain Standing fenced}
 * replica does not run, so nothing writes to its files. They need no replay of the host's journal either, because the
 * host writes to a file before it writes to the journal. This object replaces the lock: it excludes no writer, but
 * {@link #close} checks that the replica is still fenced.
 *
 * @param host the host's directory, on an overlay that keeps all changes in memory
 */
record FencedReplica(Disk disk, HostDirectory host, ReplicaRecord record) implements Disk.Lock {

    /** Returns empty unless the directory is that of a fenced replica. */
    static Optional<FencedReplica> find(Disk disk, Path hostPath, Path replica) throws IOException {
        HostDirectory host = HostDirectory.openExisting(new ScratchDisk(disk), hostPath, InMemoryNotices.TO_LOGGER);
        for (ReplicaRecord record : host.records()) {
            if (host.pathOf(record).equals(replica) && isFenced(host, record)) {
                return Optional.of(new FencedReplica(disk, host, record));
            }
        }
        return Optional.empty();
    }

    private static boolean isFenced(HostDirectory host, ReplicaRecord record) throws IOException {
        Identity identity = host.identityOf(record).orElse(null);
        if (identity == null) {
            return false;
        }
        boolean isMetadata = identity.cluster().equals(host.fleet().id());
        // A fenced host may still run its replica of the fleet's metadata group.
        if (host.fences().ofHost().isPresent() && !isMetadata) {
            return true;
        }
        Standing stored = host.fences().standingOf(record).orElse(Standing.UNCONTESTED);
        if (stored.cluster().equals(identity.cluster())) {
            return stored.isFenced();
        }
        // No standing is stored for this cluster. In a fleet, an undecided replica waits for the metadata group.
        boolean isUndecided =
                stored.kind() == Standing.Kind.UNREADABLE || identity.ancestry().isRecovered();
        boolean isInFleet = !host.fleet().id().equals(ClusterId.UNKNOWN);
        return isUndecided && isInFleet;
    }

    /** @throws StorageException if the replica may have changed while it was read */
    @Override
    public void close() throws IOException {
        Path replica = host.pathOf(record);
        if (find(disk, host.path(), replica).isEmpty()) {
            throw new StorageException("The host has restarted or deleted the replica in " + replica
                    + " while it was read. See `pando groups list`.");
        }
    }
}
