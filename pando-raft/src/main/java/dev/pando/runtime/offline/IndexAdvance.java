package dev.pando.runtime.offline;

import dev.pando.InvalidDataException;
import dev.pando.RaftOptions;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.BackupReplay;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import dev.pando.storage.Disk;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Skips indexes in a recovery, as {@link BackupRestorer} does in a restore: it replays the member's log, and stores the
 * state as a snapshot that also covers the skipped indexes. With 0 indexes, it does nothing. Runs on the caller's thread.
 */
final class IndexAdvance implements AutoCloseable {
    private final Data data;
    private final long indexes;
    private final RaftOptions application;

    private @Nullable DataDirectory overlay;
    private @Nullable BackupReplay replay;

    /** The last index that the new snapshot covers. */
    private long lastIndex;

    /** Opens the member's directory so that nothing is written to it. */
    interface Opener {
        DataDirectory open() throws IOException;
    }

    /**
     * A stopped member's data.
     *
     * @param group the group of a host's replica; otherwise null
     * @param level the protocol level that its log has reached
     * @param machines its latest catalog of state machines
     */
    record Data(Disk disk, Path path, @Nullable String group, int level, List<CatalogEntry> machines, Opener opener) {}

    IndexAdvance(Data data, long indexes, RaftOptions application) {
        this.data = data;
        this.indexes = indexes;
        this.application = application;
    }

    /**
     * Computes the state, and leaves the member's data unchanged.
     *
     * @throws InvalidDataException if the application's state machines cannot replay the log
     */
    void prepare() throws IOException {
        if (indexes == 0) {
            return;
        }
        String outdated = MachineRegistry.outdated(data.machines(), new MachineRegistry(application.machines()).refs());
        if (outdated != null) {
            throw new InvalidDataException(data.path() + " was not recovered. " + outdated);
        }
        overlay = data.opener().open();
        LogStore store = overlay.openGroup(NodeConfig.GROUP);
        ReplaySource source = new ReplaySource(
                ReplaySource.Purpose.RECOVERY,
                data.path().toString(),
                data.level(),
                data.machines(),
                () -> new StoredContentReader(store));
        lastIndex = store.lastIndex() + indexes;
        replay = new BackupReplay(source, application, new MachineDirectories(data.disk(), data.group(), data.path()));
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
