package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The records of a host's replicas, each in a file of its own, so that corruption affects one replica. Thread-safe;
 * changes to different records do not wait for each other.
 */
final class Catalog {
    /** Ends the name of the file that keeps the highest forgotten number from being reused. Its content is ignored. */
    private static final String FORGOTTEN = ".forgotten";

    /** Ends the name of a record's file while its replica is in the {@link Trash}. */
    private static final String TRASHED = ".trashed";

    private static final Pattern FORGOTTEN_NAME = Pattern.compile("[1-9][0-9]{0,17}" + Pattern.quote(FORGOTTEN));

    private final Disk disk;
    private final Path directory;
    private final Path replicas;
    private final Map<Long, Entry> entries = new ConcurrentSkipListMap<>();
    private final AtomicLong highestNumber = new AtomicLong();

    /** The numbers of the directories that had no record when the catalog was opened. */
    private final Set<Long> unlisted = new ConcurrentSkipListSet<>();

    /** 0 if no record has been forgotten. */
    private final AtomicLong highestForgotten = new AtomicLong();

    /** A record that is durable. The entry's monitor is held while its file changes. */
    private static final class Entry {
        volatile ReplicaRecord record;

        Entry(ReplicaRecord record) {
            this.record = record;
        }
    }

    private Catalog(Disk disk, Path directory, Path replicas) {
        this.disk = disk;
        this.directory = directory;
        this.replicas = replicas;
    }

    /** Reads the catalog, and deletes the files that a crash left in it. */
    static Catalog open(Disk disk, Path directory, Path replicas, Notices notices) throws IOException {
        Catalog catalog = new Catalog(disk, directory, replicas);
        List<String> names = disk.list(directory);
        CatalogLoader loader = new CatalogLoader(disk, directory, replicas, notices);
        for (ReplicaRecord record : loader.load(names)) {
            catalog.entries.put(record.number(), new Entry(record));
        }
        Set<Long> listed = new HashSet<>(catalog.entries.keySet());
        catalog.trashed().forEach(name -> listed.add(name.number()));
        listed.forEach(number -> catalog.highestNumber.accumulateAndGet(number, Math::max));
        catalog.unlisted.addAll(loader.findUnlisted(listed));
        for (String name : names) {
            if (name.endsWith(DurableFiles.UNFINISHED)) {
                disk.delete(directory.resolve(name));
            } else if (FORGOTTEN_NAME.matcher(name).matches()) {
                catalog.keepHighestForgotten(Long.parseLong(name.substring(0, name.indexOf('.'))));
            }
        }
        catalog.highestNumber.accumulateAndGet(catalog.highestForgotten.get(), Math::max);
        return catalog;
    }

    List<ReplicaRecord> records() {
        return entries.values().stream().map(entry -> entry.record).toList();
    }

    List<Long> unlisted() {
        return List.copyOf(unlisted);
    }

    /** Skips the numbers with which a new replica would inherit another one's files or journal records. */
    ReplicaRecord create(String group) throws IOException {
        ReplicaName name;
        do {
            name = new ReplicaName(highestNumber.incrementAndGet(), group);
        } while (unlisted.contains(name.number()) || disk.exists(replicas.resolve(name.toString())));
        ReplicaRecord record = new ReplicaRecord(name.number(), group, ReplicaRecord.State.CREATING, null);
        fileOf(record).write(record);
        entries.put(record.number(), new Entry(record));
        return record;
    }

    void save(ReplicaRecord record) throws IOException {
        Entry entry = entries.get(record.number());
        if (entry != null && entry.record.group().equals(record.group())) {
            synchronized (entry) {
                if (entries.containsKey(record.number())) {
                    fileOf(record).update(record);
                    entry.record = record;
                    return;
                }
            }
        }
        throw new StorageException("The catalog in " + directory + " has no replica " + ReplicaName.of(record) + ".");
    }

    /** Durably removes a record, if it is present. Renames its file, which needs no disk space. */
    void forget(ReplicaRecord record) throws IOException {
        Entry entry = entries.get(record.number());
        if (entry == null) {
            return;
        }
        synchronized (entry) {
            if (!entries.containsKey(record.number())) {
                return;
            }
            retire(fileOf(entry.record).path(), record.number());
            entries.remove(record.number());
        }
        keepHighestForgotten(record.number());
    }

    /** Returns the replicas that are in the trash. */
    List<ReplicaName> trashed() throws IOException {
        return disk.list(directory).stream()
                .filter(file -> file.endsWith(TRASHED))
                .map(file -> ReplicaName.parse(file.substring(0, file.length() - TRASHED.length())))
                .filter(name -> name != null && !entries.containsKey(name.number()))
                .toList();
    }

    /** Durably marks a replica as trashed. Renames its record's file, which needs no disk space. Idempotent. */
    void trash(ReplicaRecord record) throws IOException {
        Path trashed = trashedPath(ReplicaName.of(record));
        if (!disk.exists(trashed)) {
            disk.rename(fileOf(record).path(), trashed);
        }
        disk.syncDirectory(directory);
        entries.remove(record.number());
    }

    /** Durably undoes {@link #trash}. A record that has become corrupt is rebuilt. Idempotent. */
    ReplicaRecord untrash(ReplicaName name, Notices notices) throws IOException {
        Path file = new CatalogFile(disk, directory, name).path();
        if (!disk.exists(file)) {
            disk.rename(trashedPath(name), file);
        }
        disk.syncDirectory(directory);
        ReplicaRecord record = new CatalogLoader(disk, directory, replicas, notices)
                .load(List.of(String.valueOf(file.getFileName())))
                .get(0);
        entries.put(record.number(), new Entry(record));
        return record;
    }

    /** Like {@link #forget}, for a replica in the trash. */
    void forgetTrashed(ReplicaName name) throws IOException {
        retire(trashedPath(name), name.number());
        keepHighestForgotten(name.number());
    }

    private void retire(Path file, long number) throws IOException {
        Path forgotten = forgottenPath(number);
        if (disk.exists(file)) {
            disk.rename(file, forgotten);
        } else if (!disk.exists(forgotten)) {
            disk.create(forgotten).close(); // another program has deleted the file
        }
        disk.syncDirectory(directory);
    }

    private Path trashedPath(ReplicaName name) {
        return directory.resolve(name + TRASHED);
    }

    /** Of the durable file for this number and the one kept so far, deletes the lower. */
    private void keepHighestForgotten(long number) throws IOException {
        long other = highestForgotten.getAndAccumulate(number, Math::max);
        if (other != 0 && other != number) {
            disk.delete(forgottenPath(Math.min(number, other)));
        }
    }

    private Path forgottenPath(long number) {
        return directory.resolve(number + FORGOTTEN);
    }

    private CatalogFile fileOf(ReplicaRecord record) {
        return new CatalogFile(disk, directory, ReplicaName.of(record));
    }
}
