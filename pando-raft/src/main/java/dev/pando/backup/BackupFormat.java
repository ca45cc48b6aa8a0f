package dev.pando.backup;

import java.nio.charset.StandardCharsets;

/**
 * The layout of a backup file. Integers are big-endian.
 *
 * <pre>
 *  0  8 bytes  "PANDOBAK"
 *  8  u32      format, 1
 * 12  16 bytes the cluster's id
 * 28           records in log format, from index 1 without gaps
 *     u32      0 in place of a record length: marks the trailer
 *     u64      index of the last record
 *     u64      its term
 *     u32      CRC32C of all preceding bytes
 * </pre>
 */
final class BackupFormat {
    static final int FORMAT = 1;

    /** The Raft group whose records are backed up. It is an input to their checksums. */
    static final long GROUP = 0;

    private static final byte[] MAGIC = "PANDOBAK".getBytes(StandardCharsets.US_ASCII);

    private BackupFormat() {}

    static byte[] magic() {
        return MAGIC.clone();
    }
}
