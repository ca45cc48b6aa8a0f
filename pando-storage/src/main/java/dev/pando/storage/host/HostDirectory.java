package dev.pando.storage.host;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.files.DirectoryCheck;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.internal.DiskCall;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * A host's data directory; locked while it is open. Thread-safe.
 *
 * <pre>
 * lock, .pando-owner             as in a member's directory
 * host-identity                  the directory's format, and the host's ID and fleet
 * catalog/NUMBER-GROUP.replica   a replica's record, and later its tombstone
 * catalog/NUMBER.forgotten       keeps the number of a forgotten record from being reused
 * catalog/NUMBER.standing        whether the replica is fenced; see {@link Fences}
 * catalog/host.fence             why all replicas are fenced
 * catalog/host.declaration       what an operator has declared; see {@link RecoveryRecords}
 * catalog/host.conflict          the alarm that the host's data is in use on two sides
 * catalog/former.metadata        see {@link FormerMetadataFile}
 * replicas/NUMBER-GROUP/         the replica's {@link DataDirectory}
 * journal/                       the journal that the replicas share
 * trash/                         see {@link Trash}
 * </pre>
 *
 * <p>A method that changes the directory throws {@link StorageFullException} if the disk is full and nothing has
 * changed. After any other {@link StorageException}, the change may or may not survive a restart.
 */
public final class HostDirectory implements AutoCloseable {
    private final Disk disk;
    private final Path directory;
    private final Path replicas;
    private final MemberId id;
    private final Disk.Lock lock;
    private final Catalog catalog;
    private final Trash trash;
    private final Fences fences;
    private final RecoveryRecords recoveryRecords;
    private final Disk replicaDisk;

    /** Guarded by its own monitor. */
    private final DirectoryCheck placement;

    /** The paths that {@link #placement} watches, parents first. */
    private final List<Path> watched = new ArrayList<>();

    /** Shared during a change; exclusive while closing, so that no change outlasts the directory's lock. */
    private final ReadWriteLock changes = new ReentrantReadWriteLock();

    private volatile FleetMembership fleet;
    private boolean isClosed; // guarded by changes

    private HostDirectory(Disk disk, Path directory, Disk.Lock lock, Supplier<MemberId> newHostId, Notices notices)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.lock = lock;
        this.replicas = directory.resolve(HostLayout.REPLICAS);
        HostIdentityFile.Content identity = identify(disk, directory, newHostId);
        this.id = identity.id();
        this.fleet = identity.fleet();
        Path records = directory.resolve(HostLayout.CATALOG);
        watched.add(directory);
        for (Path child : List.of(records, replicas)) {
            disk.createDirectories(child);
            disk.syncDirectory(child); // an earlier process may have died before its fsync
            if (disk.exists(child)) { // a disk in memory has no empty directories
                watched.add(child);
            }
        }
        watched.add(directory.resolve(HostLayout.IDENTITY));
        this.catalog = Catalog.open(disk, records, replicas, notices);
        this.trash = new Trash(this, disk, catalog, notices);
        this.fences = new Fences(this, disk, records, catalog.records());
        this.recoveryRecords = new RecoveryRecords(this, disk, records, notices);
        this.replicaDisk = new ReplicaDisk(disk, ReplicaDisk.MAX_DESCRIPTORS);
        this.placement = new DirectoryCheck(disk, directory, lock);
        placement.run(watched, List.of()); // records the file keys
    }

    /**
     * Opens a host's directory, creating it if it is empty or does not exist. Any other directory is rejected and left
     * unchanged.
     *
     * @param newHostId called only if the directory is created
     * @throws DataDirectoryInUseException if another host or an offline tool has it open
     * @throws StorageException if the directory cannot be used; the message says why and what to do
     */
    public static HostDirectory open(Disk disk, Path directory, Supplier<MemberId> newHostId) throws IOException {
        return open(disk, directory, newHostId, Notices.LOGGED);
    }

    /** Like the method above, with a receiver for the warnings about rebuilt records and ignored directories. */
    public static HostDirectory open(Disk disk, Path directory, Supplier<MemberId> newHostId, Notices notices)
            throws IOException {
        try {
            HostIdentityFile.Content unused =
                    HostIdentityFile.read(disk, directory); // rejects a directory before changing it
            disk.createDirectories(directory);
            Disk.Lock lock = HostLayout.lock(disk, directory);
            try {
                return new HostDirectory(disk, directory, lock, newHostId, notices);
            } catch (IOException | RuntimeException | Error e) {
                lock.close();
                throw e;
            }
        } catch (DataDirectoryInUseException e) {
            throw e;
        } catch (IOException e) {
            throw describe(directory, e);
        }
    }

    private static HostIdentityFile.Content identify(Disk disk, Path directory, Supplier<MemberId> newHostId)
            throws IOException {
        HostIdentityFile.Content identity = HostIdentityFile.read(disk, directory);
        if (identity == null) {
            identity = new HostIdentityFile.Content(newHostId.get(), FleetMembership.NONE);
            HostIdentityFile.write(disk, directory, identity.id());
        } else {
            disk.syncDirectory(directory); // the process that wrote the file may have died before this fsync
        }
        return identity;
    }

    /** Like {@link #open}, but never creates a host. The replicas may lack what only the journal has. */
    public static HostDirectory openExisting(Disk disk, Path directory, Notices notices) throws IOException {
        Supplier<MemberId> noNewHost = () -> {
            throw new IllegalStateException("There is no host's data in " + directory + ".");
        };
        return open(disk, directory, noNewHost, notices);
    }

    /** Returns whether a directory is a host's; false if it cannot be read. */
    public static boolean isHost(Disk disk, Path directory) {
        try {
            return disk.exists(directory.resolve(HostLayout.IDENTITY));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the directories of a group's replicas, without opening the host's. Only a replacement makes them two. */
    public static List<Path> replicasOf(Disk disk, Path directory, String group) throws IOException {
        return replicasIn(disk, directory.resolve(HostLayout.REPLICAS), group);
    }

    /** Like {@link #replicasOf}, in the given folder of a host's directory. */
    public static List<Path> replicasIn(Disk disk, Path replicas, String group) throws IOException {
        return disk.list(replicas).stream()
                .map(ReplicaName::parse)
                .filter(name -> name != null && name.group().equals(group))
                .map(name -> replicas.resolve(String.valueOf(name)))
                .toList();
    }

    /** Returns the host's ID, which never changes. */
    public MemberId id() {
        return id;
    }

    public FleetMembership fleet() {
        return fleet;
    }

    /** Durably records the host's fleet, unless it is recorded already. */
    public void saveFleet(FleetMembership changed) throws StorageException {
        if (changed.equals(fleet)) {
            return;
        }
        synchronized (placement) {
            checkInPlace();
            placement.forget(directory.resolve(HostLayout.IDENTITY));
            runChange(() -> HostIdentityFile.writeFleet(disk, directory, id, changed));
            fleet = changed;
            checkInPlace(); // records the new file
        }
    }

    public Path path() {
        return directory;
    }

    /** Returns the directory for the journal, which may not exist yet. */
    public Path journalPath() {
        return directory.resolve(HostLayout.JOURNAL);
    }

    /** Returns the disk for all replicas. It bounds their file descriptors, and its locks need none. */
    public Disk replicaDisk() {
        return replicaDisk;
    }

    public Fences fences() {
        return fences;
    }

    public RecoveryRecords recoveryRecords() {
        return recoveryRecords;
    }

    /** Durably makes this the directory of another host, which has no fleet. The caller must then close this object. */
    public void replaceIdentity(MemberId newId) throws StorageException {
        runChange(() -> HostIdentityFile.write(disk, directory, newId));
    }

    public FormerMetadataFile formerMetadata() {
        return new FormerMetadataFile(this, disk, directory.resolve(HostLayout.CATALOG));
    }

    public Trash trash() {
        return trash;
    }

    /** Returns all records, ordered by number. Does no I/O. */
    public List<ReplicaRecord> records() {
        return catalog.records();
    }

    /** Returns the numbers of the directories that were ignored because they had no record, ascending. Does no I/O. */
    public List<Long> unlisted() {
        return catalog.unlisted();
    }

    /** Durably adds a record with the next number, in the state {@link ReplicaRecord.State#CREATING}. */
    public ReplicaRecord create(String group) throws StorageException {
        return change(() -> catalog.create(group));
    }

    /**
     * Durably and atomically replaces the record that has this number. On a full disk the record is overwritten in
     * place; after a crash during that write, it is rebuilt as {@link ReplicaRecord.State#ACTIVE}.
     *
     * @throws StorageException if the record has been forgotten, or cannot be written
     */
    public void save(ReplicaRecord record) throws StorageException {
        runChange(() -> catalog.save(record));
    }

    /** Returns the replica's data directory, which the replica creates. */
    public Path pathOf(ReplicaRecord record) {
        return replicas.resolve(ReplicaName.of(record).toString());
    }

    /**
     * Reads the replica's identity; empty if it has none.
     *
     * @throws StorageException if the identity is corrupt, unreadable or of a newer format
     */
    public Optional<Identity> identityOf(ReplicaRecord record) throws StorageException {
        return DataDirectory.identityIn(disk, pathOf(record));
    }

    /**
     * Durably deletes the directory of a replica that is not running, and keeps its record. Idempotent.
     *
     * @param through the disk through which the replica wrote its files
     */
    public void deleteFiles(ReplicaRecord record, Disk through) throws StorageException {
        runChange(() -> {
            DataDirectory.delete(through, pathOf(record));
            through.syncDirectory(replicas);
        });
    }

    /** Like {@link #deleteFiles}, and then durably deletes the record. Idempotent. */
    public void forget(ReplicaRecord record, Disk through) throws StorageException {
        deleteFiles(record, through);
        runChange(() -> catalog.forget(record));
        fences.forget(record);
    }

    /**
     * Checks that the directory has not been deleted, moved or replaced, and renews the lock.
     *
     * @throws StorageException if it has, or another process has taken the lock; the host must stop
     */
    public void checkInPlace() throws StorageException {
        synchronized (placement) {
            placement.run(watched, List.of());
        }
    }

    /** Waits for changes in flight, then releases the lock. The replicas must be closed first. Idempotent. */
    @Override
    public void close() throws IOException {
        changes.writeLock().lock();
        try {
            if (!isClosed) {
                isClosed = true;
                lock.close();
            }
        } finally {
            changes.writeLock().unlock();
        }
    }

    /** Durably deletes a file that is kept beside the catalog's records, if it exists. */
    void deleteInCatalog(String name) throws StorageException {
        Path folder = directory.resolve(HostLayout.CATALOG);
        runChange(() -> {
            disk.delete(folder.resolve(name));
            disk.syncDirectory(folder);
        });
    }

    /** A change of the directory's files that has no result. */
    interface Change {
        void run() throws IOException;
    }

    /** Like {@link #change}, without a result. */
    void runChange(Change change) throws StorageException {
        change(() -> {
            change.run();
            return true;
        });
    }

    /** Changes the directory's files, and returns the change's result. Fails if the directory is closed. */
    <T> T change(DiskCall<T> change) throws StorageException {
        changes.readLock().lock();
        try {
            if (isClosed) {
                throw new StorageException("The host's data directory " + directory + " is closed.");
            }
            return change.run();
        } catch (IOException e) {
            throw describe(directory, e);
        } finally {
            changes.readLock().unlock();
        }
    }

    private static StorageException describe(Path directory, IOException e) {
        if (e instanceof StorageException described) {
            return described;
        }
        return e instanceof DiskFullException
                ? new StorageFullException(directory, 1, e)
                : new StorageException(
                        directory + " cannot be used: " + e + ". The host needs a directory that it can read and"
                                + " write.",
                        e);
    }
}
