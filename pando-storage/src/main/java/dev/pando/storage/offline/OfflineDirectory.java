package dev.pando.storage.offline;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.snapshot.SnapshotVerifier;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogVisitor;
import dev.pando.storage.store.SurveyedFile;
import dev.pando.storage.wal.verify.LogVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Inspects the data directory of a stopped member, even if it is corrupt or the member fails to start. Only
 * {@link #repair} changes the directory. A host's replica is seen as it will be after the host's journal is replayed.
 * Not thread-safe.
 */
public final class OfflineDirectory implements AutoCloseable {
    private static final String COPY_SUFFIX = ".before-repair";

    private final ReplayedDirectory replayed;
    private final Disk disk;
    private final Path path;
    private final PolicyMarker policy;
    private final List<Long> groups;
    private final Disk.Lock lock;

    private OfflineDirectory(ReplayedDirectory replayed, PolicyMarker policy, List<Long> groups, Disk.Lock lock) {
        this.replayed = replayed;
        this.disk = replayed.disk();
        this.path = replayed.path();
        this.policy = policy;
        this.groups = groups;
        this.lock = lock;
    }

    /**
     * Opens a directory for reading; this also works on a read-only disk. Until it is closed, no member can start in
     * the directory, but other readers can open it. A fenced replica also opens while its host runs.
     *
     * @throws DataDirectoryInUseException if a member is running in the directory
     * @throws StorageException if the directory holds no member data, or its member has a custom log store
     */
    public static OfflineDirectory open(Path path) throws IOException {
        return open(FileDisk.readOnly(), path);
    }

    /** Like {@link #open(Path)}, on the given disk. */
    public static OfflineDirectory open(Disk disk, Path path) throws IOException {
        ReplayedDirectory replayed = ReplayedDirectory.forReading(disk, path);
        try {
            return open(disk, replayed);
        } catch (IOException | RuntimeException | Error e) {
            replayed.close();
            throw e;
        }
    }

    /**
     * The result closes {@code replayed}.
     *
     * @param underlying the disk below the replay, on which a replica's host is visible
     */
    static OfflineDirectory open(Disk underlying, ReplayedDirectory replayed) throws IOException {
        Disk disk = replayed.disk();
        Path path = replayed.path();
        List<Long> groups = DataDirectory.groups(disk, path);
        if (groups.isEmpty() && !DataDirectory.holdsMember(disk, path)) {
            HostLayout.checkNotHost(path, disk.list(path));
            throw new StorageException("There is no member data in " + path
                    + ". Specify the data directory that the member was started with; it contains a file named"
                    + " 'identity'.");
        }
        DataDirectory.checkHasBuiltInLog(disk, path);
        return new OfflineDirectory(
                replayed, new PolicyMarker(underlying, path), groups, DataDirectory.lock(disk, path));
    }

    /** Returns the directory's path, with which the paths in all results start. */
    public Path path() {
        return path;
    }

    /** Returns whether the member, or the replica's host, enforced an access policy in its last run. */
    public boolean wasPolicyEnforced() throws IOException {
        return policy.existsHereOrOnHost();
    }

    /** Opens the data as a start would, but keeps all changes in memory. Close the result before this directory. */
    public DataDirectory openOverlay() throws IOException {
        replayed.checkMayStart();
        return TrialStart.openOverlay(disk, path, LogOptions.defaults());
    }

    /** Verifies every byte of the directory, and determines what would happen if the member were started. */
    public Verification verify() throws IOException {
        return verify(new ArrayList<>());
    }

    /** @param tornWrites receives the writes that the next start would truncate */
    private Verification verify(List<Finding> tornWrites) throws IOException {
        TrialStart.Outcome trial = TrialStart.run(disk, path, groups);
        List<SurveyedFile> files = new ArrayList<>();
        files.add(DataDirectory.surveyIdentity(disk, path));
        for (long group : groups) {
            Path folder = DataDirectory.groupFolder(path, group);
            SnapshotVerifier snapshots = SnapshotVerifier.of(disk, folder, group);
            LogVerifier log = LogVerifier.of(disk, folder, group, snapshots.coveredUpTo(), trial.isVoteLost());
            files.addAll(log.files());
            tornWrites.addAll(log.tornWrites());
            files.addAll(snapshots.files());
        }
        String refusal = replayed.refusal();
        return new Verification(
                files, refusal == null ? trial.start() : new TrialStart(refusal, 0, 0, List.of(), List.of()));
    }

    /**
     * Passes the log's entries, committed or not, and any lost ranges to a visitor. Reads groups one after another.
     *
     * @param from the first index
     * @param to the last index
     */
    public void read(long from, long to, LogVisitor visitor) throws IOException {
        String refusal = replayed.refusal();
        for (long group : groups) {
            if (refusal == null) {
                log(group).read(from, to, visitor);
            } else {
                readIncomplete(log(group), from, to, visitor, Finding.damage(path, 0, 0, refusal));
            }
        }
    }

    /** Reads a log that looks intact, but may lack entries that only its host's journal held. */
    private static void readIncomplete(LogVerifier log, long from, long to, LogVisitor visitor, Finding why)
            throws IOException {
        long[] next = {from};
        log.read(from, to, new LogVisitor() {
            @Override
            public void entry(LogEntry entry) {
                next[0] = entry.index() + 1;
                visitor.entry(entry);
            }

            @Override
            public void lost(long first, long last, Optional<Finding> problem) {
                visitor.lost(first, last, problem);
            }
        });
        if (next[0] <= to) {
            visitor.lost(next[0], 0, Optional.of(why));
        }
    }

    private LogVerifier log(long group) throws IOException {
        Path folder = DataDirectory.groupFolder(path, group);
        return LogVerifier.of(
                disk, folder, group, SnapshotVerifier.of(disk, folder, group).coveredUpTo());
    }

    /**
     * Runs the crash recovery that the next start would run, and reports the changes. If anything needs to change,
     * copies the whole directory first. Does no more than a start would: corruption of durable data is not repaired.
     * For a host's replica, first replays the host's journal on disk.
     *
     * @param isDryRun whether to only report what would be done (a dry run)
     * @throws DataDirectoryInUseException if a member is running in the directory
     * @throws StorageException if durable data is corrupt or the member would fail to start; the message says why and
     *     what to do. Nothing was changed
     */
    public static Repair repair(Path path, boolean isDryRun) throws IOException {
        return repair(isDryRun ? FileDisk.readOnly() : new FileDisk(), path, isDryRun);
    }

    /** Like {@link #repair(Path, boolean)}, but makes no copy first. */
    public static Repair repairWithoutCopy(Path path) throws IOException {
        return repair(new FileDisk(), path, /* isDryRun= */ false, /* makesCopy= */ false);
    }

    /** Like {@link #repair(Path, boolean)}, on the given disk. */
    static Repair repair(Disk disk, Path path, boolean isDryRun) throws IOException {
        return repair(disk, path, isDryRun, /* makesCopy= */ true);
    }

    private static Repair repair(Disk disk, Path path, boolean isDryRun, boolean makesCopy) throws IOException {
        Repair planned;
        try (OfflineDirectory directory = open(disk, path)) {
            planned = directory.plan();
        }
        if (isDryRun) {
            return planned;
        }
        try (ReplayedDirectory replayed = ReplayedDirectory.onDisk(disk, path)) {
            replayed.checkMayStart();
            return planned.isNeeded() ? repair(replayed, planned, makesCopy) : planned;
        }
    }

    private static Repair repair(ReplayedDirectory replayed, Repair planned, boolean makesCopy) throws IOException {
        try (DataDirectory directory =
                DataDirectory.openExisting(replayed.disk(), replayed.path(), LogOptions.defaults())) {
            Path copy = makesCopy ? directory.copyAside(COPY_SUFFIX) : null;
            for (long group : DataDirectory.groups(replayed.disk(), replayed.path())) {
                directory.openGroup(group);
            }
            return new Repair(planned.cuts(), planned.deletes(), planned.lastIndex(), planned.commitIndex(), copy);
        }
    }

    private Repair plan() throws IOException {
        List<Finding> truncations = new ArrayList<>();
        Verification verification = verify(truncations);
        String problem = verification.problem();
        if (problem != null) {
            throw new StorageException(problem);
        }
        TrialStart start = verification.start();
        List<Path> deletes = start.deletes().stream()
                .filter(file -> !file.toString().endsWith(DurableFiles.UNFINISHED)) // every member leaves such files
                .toList();
        return new Repair(truncations, deletes, start.lastIndex(), start.commitIndex(), null);
    }

    /** Releases the directory's lock. */
    @Override
    public void close() throws IOException {
        try (replayed) {
            lock.close();
        }
    }
}
