package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DirectoryCheck;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.internal.LockFiles;
import dev.pando.storage.journal.MarkFile.Mark;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A host's shared journal. Each replica uses its own {@link JournaledDisk}, and is deleted through this class.
 * Thread-safe.
 */
public final class Journal implements AutoCloseable {
    private final HostDirectory host;
    private final FreeSpace freeSpace;
    private final MarkFile marks;
    private final List<SharedFile> files;
    private final Notices notices;
    private final SetAside setAside;
    private final Checkpointer checkpointer;
    private final Map<Long, LiveFiles> liveFiles = new ConcurrentSkipListMap<>();
    private final Map<Long, JournaledDisk> disks = new ConcurrentHashMap<>();

    /** Guarded by its own monitor. */
    private final DirectoryCheck placement;

    private final List<Path> watched;

    /**
     * The result of a replay.
     *
     * @param writes the number of writes that were to be repeated
     * @param findings the corruption in the journal's files
     * @param refusals for the number of each replica that must not start, why and what to do
     */
    public record Replayed(long writes, List<Finding> findings, Map<Long, String> refusals) {}

    /**
     * The journal's activity since it was opened.
     *
     * @param commits the number of durable batches, each of which took one fsync
     * @param bytes their size in whole blocks
     */
    public record Counts(long commits, long bytes, long checkpoints) {}

    private Journal(Disk disk, HostDirectory host, MarkFile marks, List<SharedFile> files, JournalOptions options)
            throws StorageException {
        Path directory = host.journalPath();
        this.host = host;
        this.freeSpace = new FreeSpace(host.replicaDisk(), options.nanoTime());
        this.marks = marks;
        this.files = files;
        this.notices = options.notices();
        this.setAside = new SetAside(disk, directory);
        this.checkpointer = new Checkpointer(disk, directory, files, marks, options, liveFiles);
        this.watched = List.of(MarkFile.in(directory), Generation.path(directory, 0), Generation.path(directory, 1));
        this.placement = new DirectoryCheck(disk, host.path(), () -> {});
        placement.run(watched, List.of()); // records the file keys
    }

    /**
     * Replays a host's journal and opens it, or creates it for a host without replicas. No replica may be running.
     *
     * @param disk the disk on which the host's directory was opened
     * @throws StorageException if the journal cannot be used; the message says why and what to do
     */
    public static Journal open(Disk disk, HostDirectory host, JournalOptions options) throws StorageException {
        Path directory = host.journalPath();
        try {
            JournalRecovery recovery = new JournalRecovery(disk, host);
            MarkFile marks = recovery.run();
            recovery.events().forEach(options.events());
            for (Finding found : recovery.result().findings()) {
                options.notices().warn("{} is corrupt at offset {}: {}", found.file(), found.offset(), found.what());
            }
            List<SharedFile> files = new ArrayList<>();
            try {
                int bytes = options.initialFileBytes(
                        recovery.grownBytes(), host.records().size());
                for (int index = 0; index < Generation.FILES; index++) {
                    files.add(JournalRecovery.openFile(disk, directory, index, bytes));
                }
                JournalRecovery.declareUnreplayed(disk, directory);
                long number = marks.mark().second().number() + 1;
                marks.advance(new Mark(
                        new Generation(number, options.random().getAsLong(), bytes),
                        new Generation(number + 1, options.random().getAsLong(), bytes),
                        marks.mark().sequence(),
                        false));
                return new Journal(disk, host, marks, List.copyOf(files), options);
            } catch (IOException | RuntimeException | Error e) {
                closeFiles(marks, files);
                throw e;
            }
        } catch (IOException e) {
            throw describe(directory, e);
        }
    }

    /** Replays the journal of a stopped host, as {@link #open} does, and leaves it closed. */
    public static Replayed replay(Disk disk, HostDirectory host) throws StorageException {
        JournalRecovery recovery = new JournalRecovery(disk, host);
        try {
            recovery.run().close();
            JournalRecovery.declareReplayed(disk, host.journalPath());
            return recovery.result();
        } catch (IOException e) {
            throw describe(host.journalPath(), e);
        }
    }

    /** Returns whether a replica's files lack writes that the journal has set aside or lost. */
    public static boolean hasSetAside(Disk disk, HostDirectory host, ReplicaRecord record) throws IOException {
        return new SetAside(disk, host.journalPath()).has(record.number());
    }

    /**
     * Returns a replica's disk. Does no I/O. Its {@link Disk#lock} throws a {@link StorageException} if the replica's
     * files cannot be brought up to date.
     */
    public JournaledDisk disk(ReplicaRecord record) {
        return disks.computeIfAbsent(record.number(), number -> {
            Path path = host.pathOf(record);
            LiveFiles live = new LiveFiles(number, JournaledDisk.canonical(path), notices);
            liveFiles.put(number, live);
            ReplicaWrites writes = new ReplicaWrites(host.replicaDisk(), live, checkpointer);
            return new JournaledDisk(
                    host.replicaDisk(), freeSpace, live.directory, writes, () -> recover(path, live, writes));
        });
    }

    /** Applies what was set aside for a replica that is about to start. */
    private void recover(Path path, LiveFiles live, ReplicaWrites writes) throws IOException {
        writes.retire(); // even if nothing has failed yet, or a checkpoint could fail the replica during this method
        checkpointer.release(live.replica);
        if (setAside.has(live.replica)) {
            ReplicaChanges changes = setAside.read(live.replica);
            if (changes.isLost()) {
                throw setAside.lost(path);
            }
            try {
                changes.apply(host.replicaDisk(), path);
            } catch (IOException e) {
                throw setAside.unapplied(path, e);
            }
            deleteSetAside(live.replica);
        }
        live.clearFailure();
    }

    /** A failure stops the host, because the records could return after a crash and undo later changes. */
    private void deleteSetAside(long replica) throws StorageException {
        try {
            if (setAside.has(replica)) {
                setAside.delete(replica);
                setAside.sync();
            }
        } catch (IOException e) {
            throw checkpointer.writer().fail(e);
        }
    }

    /** Like {@link HostDirectory#deleteFiles}, and also deletes what the journal holds for the replica. */
    public void deleteFiles(ReplicaRecord record) throws StorageException {
        JournaledDisk disk = disks.get(record.number());
        if (disk != null) {
            disk.writes().retire();
        }
        host.deleteFiles(record, host.replicaDisk());
        forget(record.number()); // last, because what is set aside keeps the replica from starting after a crash
    }

    /** Deletes what the journal holds for a replica whose files have been deleted. */
    public void forget(long replica) throws StorageException {
        deleteSetAside(replica);
        liveFiles.remove(replica);
        disks.remove(replica);
    }

    /**
     * Makes the directory of a replica that is not running complete and durable without the journal.
     *
     * @throws IOException if the files cannot be brought up to date; the journal then keeps the replica's records
     */
    public void flush(ReplicaRecord record) throws IOException {
        disk(record).lock(host.pathOf(record).resolve(LockFiles.LOCK)).close();
    }

    /** Returns how long the oldest write that is not durable has waited; 0 if there is none. Does not block. */
    public long waitingNanos() {
        return checkpointer.writer().waitingNanos();
    }

    /** Does not block. */
    public Counts counts() {
        return checkpointer.writer().counts();
    }

    /** @throws StorageException if the journal's files have been deleted, moved or replaced; the host must stop */
    public void checkInPlace() throws StorageException {
        synchronized (placement) {
            placement.run(watched, List.of());
        }
    }

    /**
     * Syncs the replicas' files, so that there is nothing to replay. The replicas must be closed first. Idempotent.
     *
     * @throws IOException if the journal has failed or is suspended; the next start then replays it
     */
    @Override
    public void close() throws IOException {
        try {
            checkpointer.close();
        } finally {
            liveFiles.values().forEach(live -> live.closeBefore(Long.MAX_VALUE));
            closeFiles(marks, files);
        }
    }

    private static void closeFiles(MarkFile marks, List<SharedFile> files) throws IOException {
        try (marks) {
            for (SharedFile file : files) {
                file.close();
            }
        }
    }

    private static StorageException describe(Path directory, IOException e) {
        if (e instanceof StorageException described) {
            return described;
        }
        return e instanceof DiskFullException
                ? new StorageFullException(directory, 1, e)
                : new StorageException(
                        "The journal in " + directory + " cannot be used: " + e + ". Check the disk.", e);
    }
}
