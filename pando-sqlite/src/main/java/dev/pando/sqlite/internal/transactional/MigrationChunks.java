package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.connection.Link;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries a migration's effect through the log in chunks, because it may be larger than an entry. Members collect the
 * chunks in the table {@code pando_chunks}, and apply the effect with the last one. Runs on the state machine thread.
 *
 * <p>An effect is valid only for the state on which it was evaluated. The leader therefore starts again, from offset 0,
 * if it applies any change other than its own next chunk.
 */
final class MigrationChunks {
    private static final int CHUNK_BYTES = 60 << 10;

    /** The type of the changes, the chunk's offset, and the effect's length. */
    private static final int HEADER_BYTES = 1 + 2 * Integer.BYTES;

    private final Link link;

    /** The effect that this member has evaluated on the current state; null if there is none. */
    private byte @Nullable [] outgoing;

    /** How much of {@link #outgoing} is in the table. */
    private int appliedBytes;

    MigrationChunks(Link link) {
        this.link = link;
        link.run("CREATE TABLE IF NOT EXISTS pando_chunks (position INTEGER PRIMARY KEY, bytes BLOB NOT NULL)");
    }

    void startSending(byte[] effect) {
        outgoing = effect;
        appliedBytes = 0;
    }

    void stopSending() {
        outgoing = null;
    }

    boolean isPartlySent() {
        return outgoing != null && appliedBytes > 0;
    }

    byte[] next() {
        byte[] effect = Objects.requireNonNull(outgoing);
        int length = Math.min(CHUNK_BYTES, effect.length - appliedBytes);
        return ByteBuffer.allocate(HEADER_BYTES + length)
                .put(Changes.MIGRATION)
                .putInt(appliedBytes)
                .putInt(effect.length)
                .put(effect, appliedBytes, length)
                .array();
    }

    /** Returns the whole effect if this chunk is its last. */
    Optional<byte[]> apply(byte[] chunk) {
        ByteBuffer header = ByteBuffer.wrap(chunk).position(1);
        int offset = header.getInt();
        int effectBytes = header.getInt();
        byte[] bytes = Arrays.copyOfRange(chunk, HEADER_BYTES, chunk.length);
        if (outgoing != null && !Arrays.equals(chunk, next())) {
            stopSending();
        }
        appliedBytes = offset + bytes.length;
        link.run("DELETE FROM pando_chunks WHERE position >= ?", offset); // those of an abandoned effect
        link.run("INSERT INTO pando_chunks VALUES (?, ?)", offset, bytes);
        if (appliedBytes < effectBytes) {
            return Optional.empty();
        }
        stopSending();
        ByteBuffer effect = ByteBuffer.allocate(effectBytes);
        link.query("SELECT bytes FROM pando_chunks ORDER BY position", row -> effect.put(row.getBytes(1)));
        if (effect.hasRemaining()) {
            throw new IllegalStateException(
                    "A migration lacks " + effect.remaining() + " of its " + effectBytes + " bytes.");
        }
        link.run("DELETE FROM pando_chunks");
        return Optional.of(effect.array());
    }
}
