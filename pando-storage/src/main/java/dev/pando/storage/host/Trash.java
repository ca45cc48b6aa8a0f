package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.host.TrashNotes.Note;
import dev.pando.storage.snapshot.LocalFiles;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The replicas that a host no longer runs, but keeps in case their deletion was a mistake. Thread-safe.
 *
 * <pre>
 * catalog/NUMBER-GROUP.trashed   the replica's record
 * trash/NUMBER-GROUP/            its {@link DataDirectory}
 * trash/NUMBER-GROUP.note        why and when it was trashed
 * trash/clock                    how long the host has run with replicas in its trash
 * </pre>
 *
 * <p>The name of the record's file alone decides whether a replica is in the trash. After a crash or on a full disk,
 * the note may be missing and the directory still among the replicas, until {@link #tidy} succeeds.
 *
 * <p>Replicas age by the host's running time, so that neither a wrong date nor a long outage empties the trash.
 */
public final class Trash {
    /** How long a replica is kept, unless the disk needs the space. */
    public static final Duration RETENTION = Duration.ofDays(7);

    private static final String UNKNOWN_REASON = "The reason was not recorded.";

    private final HostDirectory host;
    private final Disk disk;
    private final Catalog catalog;
    private final Notices notices;
    private final Path directory;
    private final TrashNotes notes;

    /** Changed only under this object's lock, as is the clock. The key is the replica's number. */
    private final Map<Long, Item> items = new ConcurrentSkipListMap<>();

    /** How long the host has run with replicas in its trash. A replica's age is this minus the clock in its note. */
    private volatile long clockMs;

    /** @param hasHistory whether the replica had been admitted to its group */
    private record Item(ReplicaName name, ClusterId cluster, boolean hasHistory, Note note, long bytes) {}

    /** Reads the trash, and changes nothing. */
    Trash(HostDirectory host, Disk disk, Catalog catalog, Notices notices) throws IOException {
        this.host = host;
        this.disk = disk;
        this.catalog = catalog;
        this.notices = notices;
        this.directory = host.path().resolve(HostLayout.TRASH);
        this.notes = new TrashNotes(disk, directory);
        List<ReplicaName> trashed = catalog.trashed();
        this.clockMs = recoverClockMs(trashed);
        for (ReplicaName name : trashed) {
            Note note = notes.read(name);
            if (note == null) {
                note = new Note(UNKNOWN_REASON, Note.UNKNOWN_TIME, clockMs); // the retention starts again
            }
            items.put(name.number(), inspect(name, note));
        }
    }

    /** Returns the latest stored reading of the clock. A note may be newer than the clock's own file. */
    private long recoverClockMs(List<ReplicaName> trashed) {
        long latestMs = notes.readClockMs();
        for (ReplicaName name : trashed) {
            Note note = notes.read(name);
            long notedMs = note == null ? 0 : note.clockMs();
            latestMs = Math.max(latestMs, notedMs);
        }
        return latestMs;
    }

    public boolean isEmpty() {
        return items.isEmpty();
    }

    /** Returns the replicas' numbers, ascending. Does no I/O. */
    public List<Long> numbers() {
        return List.copyOf(items.keySet());
    }

    /** Returns the replicas in the order in which they expire. Does no I/O. */
    public List<TrashEntry> entries(long nowMs) {
        return items.values().stream()
                .sorted(Comparator.comparingLong(item -> item.note().clockMs()))
                .map(item -> describe(item, nowMs))
                .toList();
    }

    /** Returns the number of a cluster's latest replica, preferring those that had finished joining. Does no I/O. */
    public Optional<Long> find(String group, ClusterId cluster) {
        return items.values().stream()
                .filter(item ->
                        item.name().group().equals(group) && item.cluster().equals(cluster))
                .max(Comparator.comparing(Item::hasHistory)
                        .thenComparingLong(item -> item.name().number()))
                .map(item -> item.name().number());
    }

    /** Durably moves a replica to the trash. It must have stopped, and have no live records in the journal. */
    public synchronized TrashEntry add(ReplicaRecord record, String reason, long nowMs) throws StorageException {
        return host.change(() -> {
            Item item = inspect(ReplicaName.of(record), new Note(reason, nowMs, clockMs));
            notes.delete(item.name()); // an earlier stay in the trash may have left one
            syncFolder();
            catalog.trash(record);
            items.put(record.number(), item);
            finishMove(item);
            return describe(item, nowMs);
        });
    }

    /** Durably returns a replica to the catalog, which must have no other record for its group. */
    public synchronized ReplicaRecord restore(long number) throws StorageException {
        return host.change(() -> {
            ReplicaName name = item(number).name();
            if (disk.exists(inTrash(name))) {
                boolean isMoved = disk.moveDirectory(inTrash(name), amongReplicas(name));
                if (!isMoved) {
                    throw new StorageException("This host's disk cannot move directories. Move " + inTrash(name)
                            + " to " + amongReplicas(name) + " yourself.");
                }
            }
            notes.delete(name);
            // First, so that the files of a restored replica cannot expire even if the next step fails halfway.
            items.remove(number);
            return catalog.untrash(name, notices);
        });
    }

    /** Durably deletes a replica. Returns false if it is no longer in the trash. */
    public synchronized boolean delete(long number) throws StorageException {
        Item item = items.get(number);
        if (item == null) {
            return false;
        }
        return host.change(() -> {
            DataDirectory.delete(disk, locate(item.name()));
            notes.delete(item.name());
            syncFolder();
            disk.syncDirectory(host.path().resolve(HostLayout.REPLICAS));
            catalog.forgetTrashed(item.name());
            items.remove(number);
            return true;
        });
    }

    /** Adds running time to the age of all replicas. {@link #tidy} saves it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // the lock excludes other writers
    public synchronized void age(long elapsedMs) {
        clockMs += elapsedMs;
    }

    /** Finishes interrupted moves and deletions, forgets the replicas that an operator has deleted, and saves the clock. */
    public synchronized void tidy() throws StorageException {
        host.runChange(() -> {
            for (Item item : items.values()) {
                if (disk.exists(locate(item.name()))) {
                    finishMove(item);
                } else {
                    delete(item.name().number());
                }
            }
            notes.writeClock(clockMs);
        });
    }

    /** Moves a trashed replica's directory and writes its note, as far as that is missing and possible. */
    private void finishMove(Item item) {
        ReplicaName name = item.name();
        try {
            if (disk.exists(amongReplicas(name)) && !disk.exists(inTrash(name))) {
                disk.createDirectories(directory);
                disk.moveDirectory(amongReplicas(name), inTrash(name));
            }
            if (notes.read(name) == null) {
                notes.write(name, item.note());
            }
        } catch (IOException e) {
            notices.warn("The move of {} to {} is unfinished, and will be retried: {}", name, directory, e.toString());
        }
    }

    private void syncFolder() throws IOException {
        if (disk.exists(directory)) {
            disk.syncDirectory(directory);
        }
    }

    private Item item(long number) throws StorageException {
        Item item = items.get(number);
        if (item == null) {
            throw new StorageException("Replica " + number + " is no longer in " + directory + ".");
        }
        return item;
    }

    private TrashEntry describe(Item item, long nowMs) {
        Note note = item.note();
        long ageMs = clockMs - note.clockMs();
        long trashedAtMs = note.wallMs() == Note.UNKNOWN_TIME ? nowMs - ageMs : note.wallMs();
        long expiresAtMs = nowMs + RETENTION.toMillis() - ageMs;
        return new TrashEntry(
                item.name().number(),
                item.name().group(),
                item.cluster(),
                note.reason(),
                trashedAtMs,
                expiresAtMs,
                item.bytes());
    }

    private Item inspect(ReplicaName name, Note note) throws IOException {
        Path path = locate(name);
        Optional<Identity> identity;
        try {
            identity = DataDirectory.identityIn(disk, path);
        } catch (StorageException e) {
            identity = Optional.empty(); // the entries may still be worth salvaging
        }
        return new Item(
                name,
                identity.map(Identity::cluster).orElse(ClusterId.UNKNOWN),
                identity.filter(Identity::hasHistory).isPresent(),
                note,
                bytesIn(path));
    }

    /** Leaves out unreadable files, and the state machines' folder, which may hold the application's symbolic links. */
    private long bytesIn(Path path) {
        try {
            if (disk.exists(path) && DurableFiles.isDirectory(disk, path)) {
                return disk.list(path).stream()
                        .filter(name -> !name.equals(LocalFiles.FOLDER))
                        .mapToLong(name -> bytesIn(path.resolve(name)))
                        .sum();
            }
            return DurableFiles.sizeOf(disk, path);
        } catch (IOException e) {
            return 0;
        }
    }

    private Path locate(ReplicaName name) throws IOException {
        return disk.exists(inTrash(name)) ? inTrash(name) : amongReplicas(name);
    }

    private Path inTrash(ReplicaName name) {
        return directory.resolve(name.toString());
    }

    private Path amongReplicas(ReplicaName name) {
        return host.path().resolve(HostLayout.REPLICAS).resolve(name.toString());
    }
}
