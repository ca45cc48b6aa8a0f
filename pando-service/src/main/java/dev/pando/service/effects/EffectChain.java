package dev.pando.service.effects;

import dev.pando.CommandRejectedException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * An effect is valid only on the state that its handler saw, so each names its predecessor. This class writes and
 * checks those links. An effect's id is its number, modulo 2^32, followed by its CRC-32C. Used on the state machine
 * thread.
 *
 * <p>If an operator skips an effect, the later commands of its batch fail. A later batch that was built on the skipped
 * effect halts the state machine again, and needs a skip of its own.
 */
public final class EffectChain {
    /** Follows the forms of a service's requests, so that no command is mistaken for an effect. */
    private static final byte FORM = 4;

    private static final int HEADER_BYTES = 2 + Long.BYTES;

    private long lastId;
    private boolean isAtStartOfBatch = true;

    /** @param lastId the id of the last applied effect; 0 before the first */
    public EffectChain(long lastId) {
        this.lastId = lastId;
    }

    public long lastId() {
        return lastId;
    }

    boolean isAtStartOfBatch() {
        return isAtStartOfBatch;
    }

    /** Encodes the next effect of a batch. The leader uses a new chain for each batch. */
    public byte[] extend(Effect effect) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + effect.encodedBytes());
        out.put(FORM).put((byte) (isAtStartOfBatch ? 1 : 0)).putLong(lastId);
        effect.encode(out);
        isAtStartOfBatch = false;
        lastId = idOf(out.flip());
        return out.array();
    }

    /**
     * Decodes a committed effect, which the caller must then apply.
     *
     * @throws CommandRejectedException if an earlier effect of its batch was not applied. The log holds a batch without
     *     gaps, so an operator has skipped that effect
     * @throws IllegalStateException if its whole batch was evaluated on another state
     */
    public Effect follow(ByteBuffer in) {
        long id = idOf(in.duplicate());
        byte form = in.get();
        if (form != FORM) {
            throw new IllegalStateException("The entry is not an effect of a transactional service.");
        }
        boolean startsBatch = in.get() != 0;
        long predecessor = in.getLong();
        if (predecessor != lastId && startsBatch) {
            throw new IllegalStateException("The effect follows effect " + Long.toHexString(predecessor)
                    + ", but the last one on this member is " + Long.toHexString(lastId) + ".");
        }
        if (predecessor != lastId) {
            throw new CommandRejectedException("The command changed nothing, because it was built on a command that an"
                    + " operator has skipped. Retry it.");
        }
        lastId = id;
        return Effect.decode(in);
    }

    public static boolean isEffect(ByteBuffer in) {
        return in.hasRemaining() && in.get(in.position()) == FORM;
    }

    /** Decodes an effect without applying it, whatever its predecessor is. */
    public static Effect decode(ByteBuffer in) {
        return Effect.decode(in.position(in.position() + HEADER_BYTES));
    }

    private long idOf(ByteBuffer next) {
        CRC32C checksum = new CRC32C();
        checksum.update(next);
        long number = (lastId >>> Integer.SIZE) + 1;
        return (number << Integer.SIZE) | checksum.getValue();
    }
}
