package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.Notices;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.HostLayout;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A host's {@link PackedReplica}s, and the assignment of slots to them. A free slot keeps the number of its last
 * replica, so that the number is not reused. Thread-safe; the monitor is held while a slot is assigned.
 */
final class PackedReplicas {
    /** Bounds the memory and the time that one commit takes. */
    private static final int MAX_BATCH_REPLICAS = 512;

    private final Disk disk;
    private final Disk replicaDisk;
    private final Path catalog;
    private final Path directory;

    /** By directory name. */
    private final Map<String, PackedReplica> replicas = new ConcurrentSkipListMap<>();

    /** For each free slot, the number that it keeps, or 0. */
    private final Map<Integer, Long> free = new ConcurrentSkipListMap<>();

    /** Null while the host has no slot files, and if they are only read. */
    private volatile @Nullable SlotFiles slots;

    /** The highest number that the slots held when they were read. */
    private long highestNumber;

    /** @param replicaDisk the disk on which the replicas' files are created */
    PackedReplicas(Disk disk, Disk replicaDisk, Path host) {
        this.disk = disk;
        this.replicaDisk = replicaDisk;
        this.catalog = host.resolve(HostLayout.CATALOG);
        this.directory = host.resolve(HostLayout.REPLICAS);
    }

    /** Reads the slot files, if there are any, and changes nothing. */
    void openForReading() throws IOException {
        if (SlotFiles.existIn(disk, catalog)) {
            List<PackedReplica> unused = load(SlotFiles.read(disk, catalog));
        }
    }

    /** Reads and repairs the slot files. */
    void open(boolean mustExist, Notices notices) throws IOException {
        if (!mustExist && !SlotFiles.existIn(disk, catalog)) {
            return;
        }
        List<SlotFiles.Found> found = SlotFiles.read(disk, catalog);
        List<PackedReplica> published = load(found);
        long invalid = found.stream().filter(slot -> slot.first() == null || slot.second() == null).count();
        boolean mayBeTorn = HostLayout.hasUnreplayedJournal(disk, catalog.resolveSibling(""));
        if (invalid > 0 && mayBeTorn) {
            notices.info("{} slots in {} have a torn copy, which the other replaces.", invalid, paths());
        } else if (invalid > 0) {
            notices.warn("{} slots in {} have a corrupt copy, which the other replaces. Check the disk.", invalid, paths());
        }
        slots = SlotFiles.open(disk, catalog, found);
        for (PackedReplica replica : published) {
            release(replica);
        }
    }

    /** Returns the replicas that have a catalog file, but whose slots a crash has left in use. */
    private List<PackedReplica> load(List<SlotFiles.Found> found) throws IOException {
        Set<String> catalogFiles = new HashSet<>(disk.list(catalog));
        List<PackedReplica> published = new ArrayList<>();
        for (int slot = 1; slot < found.size(); slot++) {
            ByteBuffer content = found.get(slot).valid().content();
            long number = content.remaining() < Long.BYTES ? 0 : content.getLong(0);
            highestNumber = Math.max(highestNumber, number);
            if (content.remaining() <= Long.BYTES) {
                free.put(slot, number);
                continue;
            }
            PackedReplica replica = decode(slot, content);
            if (CatalogFile.isAmong(replica.name, catalogFiles)) {
                published.add(replica);
            } else {
                replicas.put(replica.name.toString(), replica);
            }
        }
        return published;
    }

    private PackedReplica decode(int slot, ByteBuffer content) throws StorageException {
        try {
            return new PackedReplica(this, slot, ReplicaImage.decode(content.duplicate()), false);
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new StorageException(
                    "Slot " + slot + " in " + paths() + " is invalid: " + e + ". Nothing was changed. Start a host with"
                            + " an empty data directory and replace this host's replicas.",
                    e);
        }
    }

    /** Durably creates the slot files, unless they are open. */
    synchronized void createSlotFiles() throws IOException {
        if (slots == null) {
            SlotFiles.create(disk, catalog);
            slots = SlotFiles.open(disk, catalog, SlotFiles.read(disk, catalog));
        }
    }

    List<Path> paths() {
        return SlotFiles.pathsIn(catalog);
    }

    SlotFiles slots() {
        return Objects.requireNonNull(slots, "The slot files are not open for writing.");
    }

    long highestNumber() {
        return highestNumber;
    }

    /** Returns the directory in which the replicas' own directories appear. */
    Path directory() {
        return directory;
    }

    Path pathOf(ReplicaName name) {
        return directory.resolve(name.toString());
    }

    UnpackedFiles filesOf(ReplicaName name, boolean isTrashed) {
        return new UnpackedFiles(replicaDisk, pathOf(name), new CatalogFile(disk, catalog, name), isTrashed);
    }

    Collection<PackedReplica> all() {
        return replicas.values();
    }

    @Nullable PackedReplica find(String directoryName) {
        return replicas.get(directoryName);
    }

    /** Returns the records of the replicas that are in the trash, or of the others. */
    List<ReplicaRecord> records(boolean areTrashed) throws IOException {
        List<ReplicaRecord> records = new ArrayList<>();
        for (PackedReplica replica : all()) {
            records.addAll(replica.<List<ReplicaRecord>>read(
                    image -> image.isTrashed == areTrashed ? List.of(image.record) : List.of(), List::of));
        }
        return records;
    }

    /** Assigns a slot to a new replica, which becomes durable with its first commit. */
    synchronized void add(ReplicaRecord record) throws IOException {
        int slot = findFreeSlot(record.number());
        free.remove(slot);
        PackedReplica replica = new PackedReplica(this, slot, new ReplicaImage(record), true);
        replicas.put(replica.name.toString(), replica);
    }

    private int findFreeSlot(long number) throws IOException {
        for (Map.Entry<Integer, Long> slot : free.entrySet()) {
            if (slot.getValue() < number) {
                return slot.getKey();
            }
        }
        int first = slots().count();
        slots().grow();
        for (int slot = first; slot < slots().count(); slot++) {
            free.put(slot, 0L);
        }
        return first;
    }

    /** Durably changes a replica's record, and returns the result; null if the replica has a catalog file instead. */
    @Nullable ReplicaRecord tryUpdate(ReplicaName name, Consumer<ReplicaImage> change) throws IOException {
        PackedReplica replica = find(name.toString());
        if (replica == null) {
            return null;
        }
        List<ReplicaRecord> changed = new ArrayList<>(1);
        boolean isPacked = replica.tryChange(image -> {
            change.accept(image);
            changed.add(image.record);
            return true;
        });
        replica.commit();
        return isPacked ? changed.get(0) : null;
    }

    /** Durably deletes a replica. Returns false if it has a catalog file instead. */
    boolean tryForget(ReplicaName name) throws IOException {
        PackedReplica replica = find(name.toString());
        return replica != null && replica.tryForget();
    }

    /** Durably frees a replica's slot. */
    void release(PackedReplica replica) throws StorageException {
        ByteBuffer number = ByteBuffer.allocate(Long.BYTES).putLong(0, replica.name.number());
        slots().commit(slots().stage(replica.slot, number));
        replicas.remove(replica.name.toString());
        free.put(replica.slot, replica.name.number());
    }

    /** Commits all images that have changed. */
    void commitAll() throws StorageException {
        long version = 0;
        int staged = 0;
        for (PackedReplica replica : all()) {
            if (replica.isDirty()) {
                version = Math.max(version, replica.stage());
                staged++;
            }
            if (staged == MAX_BATCH_REPLICAS) {
                slots().commit(version);
                staged = 0;
            }
        }
        slots().commit(version);
    }

    void checkNotFailed() throws StorageException {
        if (slots != null) {
            slots().checkNotFailed();
        }
    }

    /** Commits the writes that were not synced, as an operating system would eventually, and closes the files. */
    void close() throws IOException {
        if (slots == null) {
            return;
        }
        try {
            commitAll();
            for (PackedReplica replica : all()) {
                replica.publish();
            }
        } finally {
            slots().close();
            for (PackedReplica replica : all()) {
                replica.close();
            }
        }
    }
}
