package dev.pando.storage.offline;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.FileDiskForReading;
import dev.pando.storage.Finding;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogVisitor;
import dev.pando.storage.StorageException;
import dev.pando.storage.SurveyedFile;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.snapshot.SnapshotVerifier;
import dev.pando.storage.wal.verify.LogVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A member's data directory, looked at while the member does not run, be it damaged or of a member that refuses to start. Nothing is
 * changed in it but by {@link #repair}. For one thread.
 */
public final class OfflineDirectory implements AutoCloseable {
    private static final String COPY_SUFFIX = ".before-repair";
    private static final String UNFINISHED = ".new";

    private final Disk disk;
    private final Path path;
    private final List<Long> groups;
    private final Disk.Lock lock;

    private OfflineDirectory(Disk disk, Path path, List<Long> groups, Disk.Lock lock) {
        this.disk = disk;
        this.path = path;
        this.groups = groups;
        this.lock = lock;
    }

    /**
     * Opens a directory for reading, which works where nothing can be written. Members can't start in it until this is closed;
     * others who only read it can.
     *
     * @throws DataDirectoryInUseException if a member runs in it
     * @throws StorageException if no member's data is there
     */
    public static OfflineDirectory open(Path path) throws IOException {
        return open(new FileDiskForReading(), path);
    }

    /** As {@link #open(Path)}, on any disk. */
    public static OfflineDirectory open(Disk disk, Path path) throws IOException {
        List<Long> groups = DataDirectory.groups(disk, path);
        if (groups.isEmpty() && !DataDirectory.holdsMember(disk, path)) {
            throw new StorageException("There is no member's data in " + path
                    + ". Give the directory that the member was started with: the one with the file 'identity' in it.");
        }
        return new OfflineDirectory(disk, path, groups, DataDirectory.lock(disk, path));
    }

    /** Reads every byte of it, and finds out what would come of a start. */
    public Verification verify() throws IOException {
        List<SurveyedFile> files = new ArrayList<>();
        files.add(DataDirectory.surveyIdentity(disk, path));
        for (long group : groups) {
            Path folder = DataDirectory.groupFolder(path, group);
            SnapshotVerifier snapshots = SnapshotVerifier.of(disk, folder, group);
            files.addAll(
                    LogVerifier.of(disk, folder, group, snapshots.coveredUpTo()).files());
            files.addAll(snapshots.files());
        }
        return new Verification(files, TrialStart.of(disk, path, groups));
    }

    /**
     * Reads the log, committed or not, with what is lost of it. Where there are several groups, one after the other.
     *
     * @param from the first index
     * @param to the last index
     */
    public void read(long from, long to, LogVisitor visitor) throws IOException {
        for (long group : groups) {
            log(group).read(from, to, visitor);
        }
    }

    private LogVerifier log(long group) throws IOException {
        Path folder = DataDirectory.groupFolder(path, group);
        return LogVerifier.of(
                disk, folder, group, SnapshotVerifier.of(disk, folder, group).coveredUpTo());
    }

    /**
     * Does now what the next start would do to what a crash has left, and tells of it; copies everything first, if there is anything
     * to do. Never does more than a start: what was durable and is damaged stays as it is.
     *
     * @param isTrial only tell what would be done
     * @throws DataDirectoryInUseException if a member runs in it
     * @throws StorageException if the member would not start: says why, and what to do. Nothing was changed
     */
    public static Repair repair(Path path, boolean isTrial) throws IOException {
        return repair(isTrial ? new FileDiskForReading() : new FileDisk(), path, isTrial);
    }

    /** As {@link #repair(Path, boolean)}, on any disk. */
    static Repair repair(Disk disk, Path path, boolean isTrial) throws IOException {
        Repair planned;
        try (OfflineDirectory directory = open(disk, path)) {
            planned = directory.plan();
        }
        if (isTrial || !planned.isNeeded()) {
            return planned;
        }
        try (DataDirectory directory = DataDirectory.openExisting(disk, path, LogOptions.defaults())) {
            Path copy = directory.copyAside(COPY_SUFFIX);
            for (long group : DataDirectory.groups(disk, path)) {
                directory.openGroup(group);
            }
            return new Repair(planned.cuts(), planned.deletes(), planned.lastIndex(), planned.commitIndex(), copy);
        }
    }

    private Repair plan() throws IOException {
        TrialStart start = TrialStart.of(disk, path, groups);
        if (start.refusal() != null) {
            throw new StorageException(start.refusal());
        }
        List<Finding> cuts = new ArrayList<>();
        for (long group : groups) {
            cuts.addAll(log(group).tornWrites());
        }
        List<Path> deletes = start.deletes().stream()
                .filter(file -> !file.toString().endsWith(UNFINISHED)) // such as each member leaves
                .toList();
        return new Repair(cuts, deletes, start.lastIndex(), start.commitIndex(), null);
    }

    /** Lets go of the directory. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}
