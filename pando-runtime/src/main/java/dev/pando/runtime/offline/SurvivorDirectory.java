package dev.pando.runtime.offline;

import dev.pando.InvalidDataException;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.offline.ReplayedDirectory;
import dev.pando.storage.offline.TrialStart;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The open data directory of a member that {@link LocalRecovery} recovers, and the checks of whether its data can be
 * recovered. Runs on the caller's thread.
 *
 * @param replayed the replay of a host's journal that the directory depends on
 * @param logStore null for the built-in log
 */
record SurvivorDirectory(
        ReplayedDirectory replayed,
        DataDirectory directory,
        LogOptions options,
        CustomLogStore.@Nullable Factory logStore) {
    private static final int READ_BYTES = 1 << 20;

    static SurvivorDirectory of(
            ReplayedDirectory replayed, LogOptions options, CustomLogStore.@Nullable Factory logStore)
            throws IOException {
        try {
            if (logStore == null) { // a custom store bypasses the journal
                replayed.checkMayStart();
            }
            DataDirectory directory = DataDirectory.openExisting(replayed.disk(), replayed.path(), options, logStore);
            return new SurvivorDirectory(replayed, directory, options, logStore);
        } catch (IOException | RuntimeException | Error e) {
            replayed.close();
            throw e;
        }
    }

    /** Opens the directory a second time, so that all changes stay in memory. */
    DataDirectory openOverlay() throws IOException {
        return TrialStart.openOverlay(replayed.disk(), directory.path(), options, logStore);
    }

    /** A survivor's record of the groups may be outdated, and the hosts would delete the groups that it lacks. */
    void rejectMetadata() {
        Path path = replayed.path();
        if (String.valueOf(path.getFileName()).matches("[0-9]+-" + GroupNames.METADATA)) {
            throw new InvalidDataException(
                    path + " is a replica of the fleet's metadata group, which cannot be recovered."
                            + " Start the surviving hosts, and run `pando groups rebuild-fleet`.");
        }
    }

    /** Rejects a member whose state shows that its data is incomplete. */
    void checkState(Identity identity) {
        if (identity.state() != Identity.State.ESTABLISHED && !identity.isDisplaced()) {
            String why = switch (identity.state()) {
                case REMOVED -> " was removed from its cluster, or left it, so its data lacks later commits.";
                case LACKING -> " lacks entries that it had acknowledged.";
                default -> " has not joined a cluster yet, so it has no data to recover.";
            };
            boolean hasData = identity.state() == Identity.State.REMOVED || identity.state() == Identity.State.LACKING;
            String lastResort =
                    hasData ? " If none is left, write a backup of this one with `pando export`, and restore it." : "";
            throw new InvalidDataException("Member " + identity.member() + " in " + directory.path() + why
                    + " Run the recovery on another member's data directory instead." + lastResort);
        }
    }

    /** Rejects a log that is corrupt, or that a displaced member has never written to. */
    void checkLog(Identity identity, LogStore preview) throws IOException {
        if (identity.isDisplaced() && preview.lastIndex() == 0) {
            throw new InvalidDataException("Member " + identity.member() + " in " + directory.path()
                    + " has no data to recover. Run the recovery on another member's data directory instead.");
        }
        readAll(preview);
    }

    /** Reads the log and the checkpoint files, so that corruption is found before the other copies are gone. */
    private static void readAll(LogStore store) throws IOException {
        long next = store.baseIndex() + 1;
        while (next <= store.lastIndex()) {
            next += store.read(next, Long.MAX_VALUE, READ_BYTES).size();
        }
        try (FileSnapshotReader snapshot = FileSnapshotStore.of(store).open()) {
            if (snapshot != null) {
                snapshot.checkpoints().verify(() -> {});
            }
        }
    }

    void close() throws IOException {
        try (replayed) {
            directory.close();
        }
    }
}
