package dev.pando.internal.evolution;

import java.nio.ByteBuffer;

/**
 * The payload of a timer entry that records the checksum of a state machine's migrations, from protocol level 5 on.
 * Other timer entries have no payload.
 *
 * <p>The leader appends the checksum only after its own migration has succeeded. If the version's activation held the
 * checksum, a failed migration could not be corrected. A checkpoint after each migration would be slow for a large
 * database, and would not protect a member that replays the log.
 */
public record MigrationRecord(long checksum) {
    public byte[] encode() {
        return ByteBuffer.allocate(Long.BYTES).putLong(checksum).array();
    }

    public static MigrationRecord decode(byte[] payload) {
        return new MigrationRecord(ByteBuffer.wrap(payload).getLong());
    }

    /** Throws unless this member's migrations, which have run up to a version, are the recorded ones. */
    public void verify(long ownChecksum, int version) {
        if (ownChecksum != checksum) {
            String subject = version == 0 ? "The schema" : "The schema or a migration up to version " + version;
            throw new IllegalStateException(subject + " was changed, added or removed after the cluster had run it."
                    + " No command is lost. Undo that edit, restart the member, and add a new migration instead.");
        }
    }
}
