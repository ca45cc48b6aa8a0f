package dev.pando.storage.wal.format;

import dev.pando.storage.Disk;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What a segment holds of the block in which its last frame ends. Taken from frames that were verified, and not read again when
 * the block is written with what follows: a bit that flips on the way from the disk would be written over what is right.
 */
public final class LastBlock {
    private final byte[] bytes = new byte[Disk.BLOCK_BYTES];
    private int length;

    /** The next frame is good. */
    void take(Frame frame) {
        long block = frame.end() & -Disk.BLOCK_BYTES;
        long from = Math.max(frame.offset(), block);
        long to = frame.offset() + frame.header().length(); // what is between that and the frame's end is zeros
        length = (int) (frame.end() - block);
        int known = (int) (from - block);
        int content = (int) Math.max(0, to - from);
        if (content > 0) {
            frame.window().get(frame.at() + (int) (from - frame.offset()), bytes, known, content);
        }
        Arrays.fill(bytes, known + content, length, (byte) 0);
    }

    /** From the block's beginning to the frame's end. */
    public ByteBuffer content() {
        return ByteBuffer.wrap(bytes, 0, length);
    }
}
