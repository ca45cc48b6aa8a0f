package dev.pando.backup;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The layout of a backup file. Integers are big-endian.
 *
 * <pre>
 *  0  8 bytes  "PANDOBAK"
 *  8  u32      format: 1 without a snapshot, 2 with one
 * 12  16 bytes the cluster's id
 * 28           in format 2, the snapshot:
 *     u32        length of its point
 *                its point: u64 index, term, time and configuration index; u32 count and ids of removed members;
 *                the configuration
 *     u32        CRC32C of all preceding bytes
 *                its content, in blocks of a u32 length and 1 byte to 1 MiB
 *     u32        0
 *              records in log format without gaps, from the index after the snapshot or from 1
 *              the policy record, if the cluster enforced an access policy
 *     u32      0 in place of a record length: marks the trailer
 *     u64      index of the last record, or of the snapshot if there is none
 *     u64      its term
 *     u32      CRC32C of all preceding bytes
 * </pre>
 *
 * <p>The policy record has the form of a no-op entry at the next index, but is no part of the log. The format has no
 * other field that earlier releases would skip, and they must be able to restore the backup after a rollback.
 */
final class BackupFormat {
    static final int LOG_ONLY = 1;
    static final int WITH_SNAPSHOT = 2;
    static final int MAX_BLOCK_BYTES = 1 << 20;
    static final int MAX_POINT_BYTES = 64 << 20;

    /** The Raft group whose records are backed up. It is an input to their checksums. */
    static final long GROUP = 0;

    private static final byte[] MAGIC = "PANDOBAK".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] POLICY_ENFORCED = "policy-enforced".getBytes(StandardCharsets.US_ASCII);

    private BackupFormat() {}

    static LogEntry policyRecord(long index, long term, long timeMs) {
        Proposal noop =
                new Proposal(EntryKind.NOOP, /* session= */ 0, /* sequence= */ 0, /* machine= */ 0, POLICY_ENFORCED);
        return LogEntry.encode(GROUP, index, term, timeMs, noop);
    }

    static boolean isPolicyRecord(LogEntry entry) {
        return entry.kind() == EntryKind.NOOP && Arrays.equals(entry.payload(), POLICY_ENFORCED);
    }

    static byte[] magic() {
        return MAGIC.clone();
    }

    static byte[] encode(SnapshotPoint point) {
        byte[] configuration = point.configuration().configuration().encode();
        int longs = 4 + 2 * point.removed().size();
        ByteBuffer out = ByteBuffer.allocate(longs * Long.BYTES + Integer.BYTES + configuration.length);
        out.putLong(point.index()).putLong(point.term()).putLong(point.timeMs());
        out.putLong(point.configuration().index()).putInt(point.removed().size());
        point.removed().forEach(member -> out.putLong(member.high()).putLong(member.low()));
        return out.put(configuration).array();
    }

    /**
     * @throws java.nio.BufferUnderflowException if the point is incomplete
     * @throws IllegalArgumentException if this version does not know its values
     */
    static SnapshotPoint decodePoint(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        long index = in.getLong();
        long term = in.getLong();
        long timeMs = in.getLong();
        long configurationIndex = in.getLong();
        List<MemberId> removed = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            removed.add(new MemberId(in.getLong(), in.getLong()));
        }
        Configuration configuration = Configuration.decode(Arrays.copyOfRange(encoded, in.position(), encoded.length));
        return new SnapshotPoint(index, term, timeMs, new ConfigurationAt(configurationIndex, configuration), removed);
    }
}
