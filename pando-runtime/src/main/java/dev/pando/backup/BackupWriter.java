package dev.pando.backup;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes a backup entry by entry. Not thread-safe. */
public final class BackupWriter {
    private final CheckedOutputStream checked;
    private final DataOutputStream out;
    private long lastIndex;
    private long lastTerm;
    private long lastTimeMs;
    private long bytes;

    /** Starts a backup of a cluster's log. {@link #finish} flushes the stream but does not close it. */
    public BackupWriter(OutputStream target, ClusterId cluster) throws IOException {
        this(target, cluster, SnapshotPoint.NONE, InputStream.nullInputStream());
    }

    /**
     * Starts a backup by copying a snapshot's content to its end.
     *
     * @param point {@link SnapshotPoint#NONE} for no snapshot
     */
    public BackupWriter(OutputStream target, ClusterId cluster, SnapshotPoint point, InputStream content)
            throws IOException {
        checked = new CheckedOutputStream(target, new CRC32C());
        out = new DataOutputStream(checked);
        out.write(BackupFormat.magic());
        out.writeInt(point.index() == 0 ? BackupFormat.LOG_ONLY : BackupFormat.WITH_SNAPSHOT);
        out.writeLong(cluster.high());
        out.writeLong(cluster.low());
        bytes = BackupFormat.magic().length + Integer.BYTES + 2L * Long.BYTES;
        if (point.index() > 0) {
            writeSnapshot(point, content);
        }
    }

    private void writeSnapshot(SnapshotPoint point, InputStream content) throws IOException {
        byte[] encoded = BackupFormat.encode(point);
        writeBlock(encoded, encoded.length);
        out.writeInt((int) checked.getChecksum().getValue());
        bytes += Integer.BYTES;
        byte[] block = new byte[BackupFormat.MAX_BLOCK_BYTES];
        int length;
        do {
            length = content.readNBytes(block, 0, block.length);
            writeBlock(block, length);
        } while (length > 0);
        lastIndex = point.index();
        lastTerm = point.term();
        lastTimeMs = point.timeMs();
    }

    private void writeBlock(byte[] block, int length) throws IOException {
        out.writeInt(length);
        out.write(block, 0, length);
        bytes += Integer.BYTES + (long) length;
    }

    /** @throws IllegalArgumentException if the entry does not directly follow the previous one */
    public void write(LogEntry entry) throws IOException {
        if (entry.index() != lastIndex + 1 || entry.term() < lastTerm) {
            throw new IllegalArgumentException(entry + " does not follow entry " + lastIndex + ".");
        }
        writeRecord(entry);
        lastIndex = entry.index();
        lastTerm = entry.term();
        lastTimeMs = entry.timeMs();
    }

    private void writeRecord(LogEntry entry) throws IOException {
        ByteBuffer record = entry.record();
        byte[] copy = new byte[record.remaining()];
        record.get(copy);
        out.write(copy);
        bytes += copy.length;
    }

    /** Ends the backup of a cluster that enforces no access policy. */
    public void finish() throws IOException {
        finish(/* isPolicyEnforced= */ false);
    }

    /** Writes the policy record, if any, and the trailer, without which the backup is invalid. */
    public void finish(boolean isPolicyEnforced) throws IOException {
        long lastRecordIndex = lastIndex;
        if (isPolicyEnforced) {
            lastRecordIndex++;
            writeRecord(BackupFormat.policyRecord(lastRecordIndex, lastTerm, lastTimeMs));
        }
        out.writeInt(0);
        out.writeLong(lastRecordIndex);
        out.writeLong(lastTerm);
        out.writeInt((int) checked.getChecksum().getValue());
        out.flush();
        bytes += 2L * Integer.BYTES + 2L * Long.BYTES;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastTerm() {
        return lastTerm;
    }

    public long bytes() {
        return bytes;
    }
}
