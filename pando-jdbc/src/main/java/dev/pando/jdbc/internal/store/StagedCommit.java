package dev.pando.jdbc.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.changes.DriverChanges;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a commit that is too large or too slow for one log entry. Such a commit takes three steps:
 *
 * <ol>
 *   <li>Its sender <i>stages</i> the changes, as one chunk for each entry.
 *   <li>Each member runs them in a {@link Preparation}. Once the leader's has succeeded, the commit is <i>verified</i>.
 *   <li>An ordinary commit entry <i>publishes</i> them. Until then, the database is unchanged for every reader.
 * </ol>
 *
 * <p>At most one commit is staged. It ends as soon as its owner loses the lock, or the database changes. Immutable.
 *
 * @param base the state on which the transaction has run
 * @param tag see {@link Head#tag}
 */
record StagedCommit(
        String owner,
        Head base,
        long tag,
        long dateMs,
        long totalBytes,
        long receivedBytes,
        int chunks,
        boolean isVerified) {
    /** The record that holds the staged commit. Its name sorts before those of the request keys' expiries. */
    static final String RECORD = "large";

    private static final int FIXED_BYTES = 6 * Long.BYTES + Integer.BYTES + 1;

    /**
     * What the leader replicates for one step.
     *
     * @param staged the state after the step; null if the commit is abandoned
     * @param chunk the last of the staged commit's chunks; empty if the step adds none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Step(@Nullable StagedCommit staged, byte[] chunk) {
        byte[] encode() {
            byte[] state = staged == null ? new byte[0] : staged.encode();
            return ByteBuffer.allocate(1 + Integer.BYTES + state.length + chunk.length)
                    .put(DriverChanges.STAGED)
                    .putInt(state.length)
                    .put(state)
                    .put(chunk)
                    .array();
        }

        static Step decode(byte[] encoded) {
            ByteBuffer in = ByteBuffer.wrap(encoded).position(1);
            byte[] state = new byte[in.getInt()];
            in.get(state);
            StagedCommit staged = state.length == 0 ? null : StagedCommit.decode(state);
            return new Step(staged, Arrays.copyOfRange(encoded, in.position(), encoded.length));
        }
    }

    /** Returns the state before a commit's first chunk. */
    static StagedCommit before(DriverService.Stage first) {
        return new StagedCommit(
                first.owner(), first.base(), first.tag(), first.dateMs(), first.totalBytes(), 0, 0, false);
    }

    /** Returns the staged commit if it can still be published, and otherwise null. */
    static @Nullable StagedCommit ifCurrent(@Nullable StagedCommit staged, Head head, WriteLock lock) {
        return staged != null && staged.base.equals(head) && staged.owner.equals(lock.holder()) ? staged : null;
    }

    StagedCommit withChunk(int bytes) {
        return new StagedCommit(owner, base, tag, dateMs, totalBytes, receivedBytes + bytes, chunks + 1, false);
    }

    StagedCommit verified() {
        return new StagedCommit(owner, base, tag, dateMs, totalBytes, receivedBytes, chunks, true);
    }

    boolean isComplete() {
        return receivedBytes == totalBytes;
    }

    byte[] encode() {
        byte[] name = owner.getBytes(UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + name.length)
                .put(base.encode())
                .putLong(tag)
                .putLong(dateMs)
                .putLong(totalBytes)
                .putLong(receivedBytes)
                .putInt(chunks)
                .put((byte) (isVerified ? 1 : 0))
                .put(name)
                .array();
    }

    static StagedCommit decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        String owner = new String(encoded, FIXED_BYTES, encoded.length - FIXED_BYTES, UTF_8);
        Head base = new Head(in.getLong(), in.getLong());
        return new StagedCommit(
                owner, base, in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.get() != 0);
    }
}
