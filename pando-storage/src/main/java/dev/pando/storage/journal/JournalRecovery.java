package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.journal.MarkFile.Mark;
import dev.pando.storage.store.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replays a journal into its replicas' files, and leaves it with nothing to replay. A replica that cannot be brought
 * up to date is {@linkplain SetAside set aside}. Can be run again after a crash at any point. Runs on the calling
 * thread, before any replica starts.
 */
final class JournalRecovery {
    private static final String REMEDY = " Without the journal, the replicas may lack votes and entries that they had"
            + " acknowledged. If it cannot be restored, start a host with an empty data directory and replace this"
            + " host's replicas. Keep this directory, which may hold a group's newest data.";

    private final Disk disk;
    private final HostDirectory host;
    private final Path directory;
    private final SetAside setAside;
    private final List<Finding> findings = new ArrayList<>();
    private final Map<Long, String> refusals = new TreeMap<>();
    private long writes;
    private boolean wasTorn;
    private long grownBytes;

    JournalRecovery(Disk disk, HostDirectory host) {
        this.disk = disk;
        this.host = host;
        this.directory = host.journalPath();
        this.setAside = new SetAside(disk, directory);
    }

    /** Returns the open mark file, whose mark is closed and durable. Creates the journal of a new host. */
    MarkFile run() throws IOException {
        if (!disk.exists(MarkFile.in(directory))) {
            if (!host.records().isEmpty() || !host.unlisted().isEmpty()) {
                throw new StorageException(MarkFile.in(directory)
                        + " is missing. Nothing was changed. If it was only moved or is not mounted, put it back."
                        + REMEDY);
            }
            disk.createDirectories(directory);
            return MarkFile.create(disk, directory);
        }
        disk.syncDirectory(directory); // an earlier process may have died before its fsync
        MarkFile marks = MarkFile.open(disk, directory);
        if (marks == null) {
            return replaceCorruptMark();
        }
        try {
            replay(marks);
            return marks;
        } catch (IOException | RuntimeException | Error e) {
            marks.close();
            throw e;
        }
    }

    private MarkFile replaceCorruptMark() throws IOException {
        findings.add(Finding.damage(MarkFile.in(directory), 0, 0, "both copies of the mark are corrupt."));
        JournalReader nothing = new JournalReader(0, replica -> true);
        if (HostLayout.hasUnreplayedJournal(disk, host.path())) {
            nothing.finishAt(Long.MAX_VALUE);
        }
        updateReplicas(nothing);
        return MarkFile.create(disk, directory);
    }

    private void replay(MarkFile marks) throws IOException {
        Mark mark = marks.mark();
        grownBytes = Math.min(mark.first().bytes(), mark.second().bytes());
        JournalReader reader = new JournalReader(mark.sequence(), mark::replays);
        if (mark.isClosed()) {
            updateReplicas(reader);
            return;
        }
        try {
            for (Generation generation : List.of(mark.first(), mark.second())) {
                Path path = Generation.path(directory, generation.file());
                try (Disk.File file = disk.open(path)) {
                    reader.scan(file, path, generation);
                }
            }
            reader.finishAfterCrash();
        } catch (IOException e) {
            throw new StorageException(
                    "The journal in " + directory + " cannot be read: " + e + ". Nothing was changed. Check the disk."
                            + REMEDY,
                    e);
        }
        findings.addAll(reader.findings());
        wasTorn = reader.isTorn();
        updateReplicas(reader);
        marks.advance(mark.closed(reader.nextSequence()));
    }

    private void updateReplicas(JournalReader reader) throws IOException {
        Set<Long> kept = setAside.replicas();
        boolean isChanged = !kept.isEmpty();
        for (ReplicaRecord record : host.records()) {
            long replica = record.number();
            if (isDeleted(record)) {
                continue;
            }
            boolean wasKept = kept.remove(replica);
            ReplicaChanges changes = wasKept ? setAside.read(replica) : new ReplicaChanges();
            reader.addTo(changes, replica);
            writes += changes.records().size();
            StorageException refusal = apply(changes, host.pathOf(record));
            if (refusal != null) {
                if (!wasKept || reader.affects(replica)) { // otherwise a start needs no disk space
                    setAside.write(replica, changes);
                }
                refusals.put(replica, Failures.messageOf(refusal));
                isChanged = true;
            } else if (wasKept) {
                kept.add(replica);
            }
        }
        List<Long> mayReturn = new ArrayList<>(host.unlisted()); // their catalog files may be put back
        mayReturn.addAll(host.trash().numbers());
        for (long replica : mayReturn) {
            boolean wasKept = kept.remove(replica);
            if (reader.affects(replica)) {
                ReplicaChanges changes = setAside.read(replica);
                reader.addTo(changes, replica);
                if (wasKept || changes.isLost() || !changes.records().isEmpty()) {
                    setAside.write(replica, changes);
                    isChanged = true;
                }
            }
        }
        for (long replica : kept) {
            setAside.delete(replica);
        }
        if (isChanged) {
            setAside.sync();
        }
    }

    private boolean isDeleted(ReplicaRecord record) throws IOException {
        boolean isOver = record.state() == ReplicaRecord.State.REMOVED || record.state() == ReplicaRecord.State.DELETED;
        return isOver && !disk.exists(host.pathOf(record));
    }

    /** Returns why the replica must not start, or null. Also applies what remains of lost records, for salvage. */
    private @Nullable StorageException apply(ReplicaChanges changes, Path replica) {
        try {
            changes.apply(host.replicaDisk(), replica);
            return changes.isLost() ? setAside.lost(replica) : null;
        } catch (IOException e) {
            return changes.isLost() ? setAside.lost(replica) : setAside.unapplied(replica, e);
        }
    }

    /** Returns what {@link #run} has found. */
    List<JournalEvent> events() {
        List<JournalEvent> events = new ArrayList<>();
        if (writes > 0) {
            events.add(JournalEvent.REPLAYED);
        }
        if (wasTorn) {
            events.add(JournalEvent.TORN);
        }
        if (!findings.isEmpty()) {
            events.add(JournalEvent.CORRUPT);
        }
        return events;
    }

    /** Returns the size that both journal files had durably reached; 0 if the journal was closed. */
    long grownBytes() {
        return grownBytes;
    }

    Journal.Replayed result() {
        return new Journal.Replayed(writes, findings, refusals);
    }

    /** Lets programs other than the host open the replicas, unless one is set aside. The mark must be closed. */
    static void declareReplayed(Disk disk, Path directory) throws IOException {
        if (new SetAside(disk, directory).replicas().isEmpty()) {
            disk.delete(directory.resolve(HostLayout.UNREPLAYED));
            disk.syncDirectory(directory);
        } else {
            declareUnreplayed(disk, directory);
        }
    }

    /** Durably keeps programs other than the host from opening the replicas without a replay. */
    static void declareUnreplayed(Disk disk, Path directory) throws IOException {
        Path flag = directory.resolve(HostLayout.UNREPLAYED);
        if (!disk.exists(flag)) {
            disk.create(flag).close();
        }
        disk.syncDirectory(directory);
    }

    /** Opens a journal file, with exactly this size. The mark must be closed, because the content may be lost. */
    static SharedFile openFile(Disk disk, Path directory, int index, int bytes) throws IOException {
        Path path = Generation.path(directory, index);
        long size = 0;
        if (disk.exists(path)) {
            try (Disk.File file = disk.open(path)) {
                size = file.size();
                if (size > bytes) {
                    file.truncate(bytes);
                }
            }
        }
        if (size < bytes) {
            DurableFiles.replace(disk, directory, String.valueOf(path.getFileName()), new byte[bytes]);
        }
        return new SharedFile(() -> disk.openBlocks(path));
    }
}
