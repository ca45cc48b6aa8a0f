package dev.pando.runtime.offline;

import dev.pando.Backup;
import dev.pando.backup.BackupWriter;
import dev.pando.backup.ContentReader;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.statemachine.offline.StoredContentReader;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Writes a backup from a stopped member's files. Like a recovery, it keeps the whole log, because the stored commit
 * index may trail the entries that were acknowledged. Runs on the calling thread.
 */
public final class OfflineBackup {
    private OfflineBackup() {}

    public static Backup write(OfflineDirectory directory, OutputStream out) throws IOException {
        try (DataDirectory data = directory.openOverlay()) {
            ClusterId cluster = data.identity().orElseThrow().cluster();
            LogStore store = SurvivorLog.open(data);
            if (store.lastIndex() == 0) {
                throw new StorageException("The log in " + directory.path() + " is empty. Use another member's data.");
            }
            List<String> diverged = DivergedData.machines(data.identity().orElseThrow(), store);
            if (!diverged.isEmpty()) {
                throw new StorageException(DivergedData.describe(diverged, directory.path()));
            }
            try (ContentReader reader = new StoredContentReader(store)) {
                return copy(reader, cluster, directory.wasPolicyEnforced(), out);
            }
        }
    }

    private static Backup copy(ContentReader reader, ClusterId cluster, boolean isPolicyEnforced, OutputStream out)
            throws IOException {
        long snapshotIndex = reader.snapshot().index();
        BackupWriter writer = snapshotIndex == 0
                ? new BackupWriter(out, cluster)
                : new BackupWriter(out, cluster, reader.snapshot(), reader.snapshotContent());
        for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
            writer.write(entry);
        }
        writer.finish(isPolicyEnforced);
        return new Backup(cluster, writer.lastIndex(), writer.lastTerm(), writer.bytes(), snapshotIndex);
    }
}
