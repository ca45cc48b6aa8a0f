package dev.pando.runtime.offline;

import dev.pando.InvalidDataException;
import dev.pando.RaftOptions;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.runtime.statemachine.offline.BackupReplay;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.offline.ReplayedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Skips indexes in a recovery, as {@link BackupRestorer} does in a restore: it replays the member's log, and stores the
 * state as a snapshot that also covers the skipped indexes. Without an advance, it does nothing. Runs on the caller's
 * thread.
 */
final class IndexAdvance implements AutoCloseable {
    private final SurvivorDirectory survivor;
    private final int level;
    private final List<CatalogEntry> machines;
    private final Advance advance;
    private final RaftOptions application;

    private @Nullable DataDirectory overlay;
    private @Nullable BackupReplay replay;

    /** The last index that the new snapshot covers. */
    private long lastIndex;

    /**
     * @param level the protocol level that the member's log has reached
     * @param machines the member's latest catalog of state machines
     */
    IndexAdvance(
            SurvivorDirectory survivor,
            int level,
            List<CatalogEntry> machines,
            Advance advance,
            RaftOptions application) {
        this.survivor = survivor;
        this.level = level;
        this.machines = machines;
        this.advance = advance;
        this.application = application;
    }

    /**
     * Computes the state, and leaves the member's data unchanged.
     *
     * @throws InvalidDataException if the application's state machines cannot replay the log
     */
    void prepare() throws IOException {
        if (advance.equals(Advance.NONE)) {
            return;
        }
        Path path = survivor.directory().path();
        String outdated = MachineRegistry.outdated(machines, new MachineRegistry(application.machines()).refs());
        if (outdated != null) {
            throw new InvalidDataException(path + " was not recovered. " + outdated);
        }
        overlay = survivor.openOverlay();
        LogStore store = SurvivorLog.open(overlay);
        ReplaySource source = new ReplaySource(
                ReplaySource.Purpose.RECOVERY, path.toString(), level, machines, () -> new StoredContentReader(store));
        long lastTerm = store.recoveredHardState().term();
        lastIndex = advance.lastSkipped(
                store.lastIndex(), lastTerm, store.recoveredLog().lastTimeMs());
        ReplayedDirectory replayed = survivor.replayed();
        replay = new BackupReplay(source, application, new MachineDirectories(replayed.disk(), replayed.group(), path));
        replay.run();
        replay.requireAllMachines();
        replay.advanceTo(lastIndex);
    }

    /** Replaces the member's snapshot and log by the prepared state. */
    void writeTo(LogStore store) throws IOException {
        if (replay != null) {
            replay.writeTo(store, lastIndex);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (replay != null) {
                replay.close();
            }
        } finally {
            if (overlay != null) {
                overlay.close();
            }
        }
    }
}
