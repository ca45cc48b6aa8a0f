package dev.pando.client.tail;

import dev.pando.AccessStatus;
import dev.pando.Backup;
import dev.pando.NotDoneException;
import dev.pando.Status;
import dev.pando.backup.BackupWriter;
import dev.pando.client.tail.ExportConnection.Response;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes a backup from a member's snapshot and the entries after it. Runs on the caller's thread. */
public final class BackupDownload {
    private BackupDownload() {}

    /**
     * @param status the cluster's, from just before the backup
     * @param last an index that is committed, and that the backup must cover
     */
    public static Backup write(OutputStream out, Status status, long last, ExportConnection export) throws IOException {
        ClusterId cluster = status.cluster();
        BackupWriter writer;
        SnapshotPoint point;
        try {
            SnapshotDownload snapshot = SnapshotDownload.open(export, true);
            point = snapshot.snapshot().point();
            writer = new BackupWriter(out, cluster, point, snapshot);
            copyEntries(export, writer, last);
        } finally {
            export.close();
        }
        writer.finish(isPolicyEnforced(status));
        return new Backup(cluster, writer.lastIndex(), writer.lastTerm(), writer.bytes(), point.index());
    }

    /** One member suffices, because the client may be connected to the only member that lacks the policy. */
    private static boolean isPolicyEnforced(Status status) {
        return status.access().isEnforcing()
                || status.peerAccess().values().stream().anyMatch(AccessStatus::isEnforcing);
    }

    private static void copyEntries(ExportConnection export, BackupWriter writer, long last) throws IOException {
        CompletableFuture<Response> ahead = null;
        while (writer.lastIndex() < last) {
            long from = writer.lastIndex() + 1;
            Response response = SnapshotDownload.await(ahead != null ? ahead : request(export, from, last));
            if (!(response.packet() instanceof Packet.TailEntries batch)) {
                throw new NotDoneException("The member at " + response.peer().address() + " no longer has entry " + from
                        + ": the backup has moved there from another member, or the member had to compact its log."
                        + " Discard the incomplete backup, and start a new one.");
            }
            List<LogEntry> entries = batch.entries();
            long next = from + entries.size();
            ahead = next <= last ? request(export, next, last) : null;
            for (LogEntry entry : entries) {
                writer.write(entry);
            }
        }
    }

    private static CompletableFuture<Response> request(ExportConnection export, long from, long to) {
        return export.call(id -> new Packet.ExportEntries(id, from, to), 0);
    }
}
