package dev.pando.runtime.bootstrap;

import dev.pando.Backup;
import dev.pando.backup.BackupWriter;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.LogStore;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Writes a backup from a stopped member's files. Like a recovery, it keeps the whole log, because the stored commit
 * index may trail the entries that were acknowledged. Runs on the calling thread.
 */
public final class OfflineBackup {
    private static final int READ_BYTES = 1 << 20;

    private OfflineBackup() {}

    public static Backup write(OfflineDirectory directory, OutputStream out) throws IOException {
        try (DataDirectory data = directory.openOverlay()) {
            ClusterId cluster = data.identity().orElseThrow().cluster();
            LogStore store = data.openGroup(NodeConfig.GROUP);
            if (store.lastIndex() == 0) {
                throw new StorageException("The log in " + directory.path() + " is empty. Use another member's data.");
            }
            List<String> diverged = DivergedData.machines(data.identity().orElseThrow(), store);
            if (!diverged.isEmpty()) {
                throw new StorageException(DivergedData.describe(diverged, directory.path()));
            }
            BackupWriter writer = begin(store, cluster, out);
            long snapshotIndex = writer.lastIndex();
            while (writer.lastIndex() < store.lastIndex()) {
                for (LogEntry entry : store.read(writer.lastIndex() + 1, Long.MAX_VALUE, READ_BYTES)) {
                    writer.write(entry);
                }
            }
            writer.finish();
            return new Backup(cluster, writer.lastIndex(), writer.lastTerm(), writer.bytes(), snapshotIndex);
        }
    }

    /** Starts the backup with the member's snapshot, if it has one. */
    private static BackupWriter begin(LogStore store, ClusterId cluster, OutputStream out) throws IOException {
        try (FileSnapshotReader snapshot = FileSnapshotStore.of(store).open()) {
            if (snapshot == null) {
                return new BackupWriter(out, cluster);
            }
            return new BackupWriter(
                    out, cluster, snapshot.snapshot().point(), SnapshotCodec.stream(snapshot.asArchive()));
        }
    }
}
