package dev.pando.sqlite.internal.transactional;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What a migration has changed on the leader. Any release can apply it, whether or not it declares the migration.
 *
 * @param targetVersion the version up to which further migrations follow
 * @param dateMs the date that the SQL time functions returned
 * @param statements the recorded writes, as {@link dev.pando.sqlite.internal.changes.Changes} encodes them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record MigrationEffect(MigrationHistory.Row row, int targetVersion, long dateMs, byte[] statements) {
    byte[] encode() {
        byte[] file = row.file().getBytes(UTF_8);
        return ByteBuffer.allocate(3 * Integer.BYTES + 2 * Long.BYTES + file.length + statements.length)
                .putInt(row.version())
                .putLong(row.checksum())
                .putInt(file.length)
                .put(file)
                .putInt(targetVersion)
                .putLong(dateMs)
                .put(statements)
                .array();
    }

    static MigrationEffect decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        int version = in.getInt();
        long checksum = in.getLong();
        byte[] file = new byte[in.getInt()];
        in.get(file);
        int targetVersion = in.getInt();
        long dateMs = in.getLong();
        byte[] statements = Arrays.copyOfRange(encoded, in.position(), encoded.length);
        MigrationHistory.Row row = new MigrationHistory.Row(version, checksum, new String(file, UTF_8));
        return new MigrationEffect(row, targetVersion, dateMs, statements);
    }
}
