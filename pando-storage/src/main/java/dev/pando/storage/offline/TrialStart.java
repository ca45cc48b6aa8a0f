package dev.pando.storage.offline;

import dev.pando.core.StoredLog;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LostVoteException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a dry run of a member's start-up.
 *
 * @param refusal why the member would fail to start, and what to do; null if it would start
 * @param lastIndex the last log index after recovery; 0 if the member would not start or its log is empty
 * @param commitIndex the highest index that the member would know to be committed
 * @param deletes the files that the start would delete
 * @param writes the files that the start would modify or create
 * @param protocolLevel the protocol level that a version must support to open the data; 0 if the member would not start
 *     or its log has no configuration
 */
public record TrialStart(
        @Nullable String refusal,
        long lastIndex,
        long commitIndex,
        List<Path> deletes,
        List<Path> writes,
        int protocolLevel) {

    /** Segments created in a dry run are never used, so they can be small. */
    private static final int SEGMENT_BYTES = 64 << 10;

    public TrialStart {
        deletes = List.copyOf(deletes);
        writes = List.copyOf(writes);
    }

    /** Creates a result without a protocol level. */
    public TrialStart(
            @Nullable String refusal, long lastIndex, long commitIndex, List<Path> deletes, List<Path> writes) {
        this(refusal, lastIndex, commitIndex, deletes, writes, 0);
    }

    /** A dry run, and whether it failed because the term and vote are lost. */
    record Outcome(TrialStart start, boolean isVoteLost) {}

    /**
     * Opens a member's data on an overlay that keeps all changes in memory, including those of crash recovery. The
     * caller must hold the directory's lock until it has closed the result.
     */
    public static DataDirectory openOverlay(Disk disk, Path path, LogOptions options) throws IOException {
        return openOverlay(disk, path, options, null);
    }

    /** Like the method above, with a custom log store or null. Opening an established member's store only reads it. */
    public static DataDirectory openOverlay(
            Disk disk, Path path, LogOptions options, CustomLogStore.@Nullable Factory store) throws IOException {
        return DataDirectory.openExisting(new ScratchDisk(disk), path, forDryRun(options), store);
    }

    private static LogOptions forDryRun(LogOptions options) {
        return new LogOptions(
                SEGMENT_BYTES,
                options.background(),
                options.random(),
                options.highestLevel(),
                options.unfilledFrom(),
                new InMemoryNotices(options.notices()),
                options.firstSegmentBytes());
    }

    /**
     * Opens the storage and all its groups with the normal start-up code, on an overlay that keeps changes off the
     * disk.
     */
    static Outcome run(Disk disk, Path path, List<Long> groups) throws IOException {
        ScratchDisk scratch = new ScratchDisk(disk);
        LogOptions options = forDryRun(LogOptions.defaults());
        long lastIndex = 0;
        long commitIndex = 0;
        int level = 0;
        try (DataDirectory directory = DataDirectory.openExisting(scratch, path, options)) {
            checkIdentity(directory.identity().orElseThrow(), path, groups);
            for (long group : groups) {
                LogStore store = directory.openGroup(group);
                lastIndex = Math.max(lastIndex, store.lastIndex());
                commitIndex = Math.max(commitIndex, store.recoveredLog().commitIndex());
                for (StoredLog.ConfigurationAt stored : store.recoveredLog().configurations()) {
                    level = Math.max(level, stored.configuration().level());
                }
            }
        } catch (IOException | RuntimeException e) {
            TrialStart refused = new TrialStart(Failures.messageOf(e), 0, 0, List.of(), List.of());
            return new Outcome(refused, e instanceof LostVoteException);
        }
        return new Outcome(
                new TrialStart(null, lastIndex, commitIndex, scratch.deleted(), scratch.written(), level), false);
    }

    private static void checkIdentity(Identity identity, Path path, List<Long> groups) throws StorageException {
        String refusal = identity.refusal(path);
        if (refusal != null) {
            throw new StorageException(refusal);
        }
        if (groups.isEmpty() && identity.hasHistory()) {
            throw new StorageException(
                    "The log in " + path + " is missing, although this member has run before. " + Remedies.MISSING);
        }
    }

    /** Returns whether the member would start. */
    public boolean succeeds() {
        return refusal == null;
    }
}
