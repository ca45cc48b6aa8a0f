package dev.pando.transport.tcp;

import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.WireFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Assembles frames from bytes that arrive in arbitrary parts. It holds no memory between frames, and the array for a
 * frame grows as its bytes arrive. Not thread-safe.
 */
final class FrameAssembler {
    /** The frame's length, or the part of it that has arrived. */
    private int length;

    private int lengthBytes;
    private byte @Nullable [] frame;
    private int filled;

    /** The total size of the completed frames. */
    private long completedBytes;

    /**
     * Consumes bytes up to the end of the next frame.
     *
     * @param mayPreallocate whether to save copies by allocating as much as the peer has sent in earlier frames
     * @return the frame without its length field, or null if it is incomplete
     */
    byte @Nullable [] next(ByteBuffer in, int maxBytes, boolean mayPreallocate) throws WireFormatException {
        while (lengthBytes < FrameCodec.LENGTH_BYTES) {
            if (!in.hasRemaining()) {
                return null;
            }
            length = length << Byte.SIZE | (in.get() & 0xff);
            lengthBytes++;
        }
        FrameBound.check(length, maxBytes);
        int count = Math.min(in.remaining(), length - filled);
        byte[] target = frame;
        if (target == null) {
            target = new byte[(int) Math.min(length, Math.max(count, mayPreallocate ? completedBytes : 0))];
        } else if (target.length < filled + count) {
            target = Arrays.copyOf(target, (int) Math.min(length, Math.max(filled + count, 2L * target.length)));
        }
        in.get(target, filled, count);
        filled += count;
        if (filled < length) {
            frame = target;
            return null;
        }
        completedBytes += length;
        clear();
        return target;
    }

    /** Drops the incomplete frame. */
    void clear() {
        frame = null;
        length = 0;
        lengthBytes = 0;
        filled = 0;
    }

    boolean isInFrame() {
        return lengthBytes > 0;
    }

    /** Returns the size of the incomplete frame's array. */
    int heldBytes() {
        return frame == null ? 0 : frame.length;
    }

    /** Returns how many more bytes fit in that array. */
    int freeBytes() {
        return heldBytes() - filled;
    }

    /** Returns how many bytes the incomplete frame lacks, as far as is known. */
    int missingBytes() {
        return frame == null ? 0 : length - filled;
    }
}
