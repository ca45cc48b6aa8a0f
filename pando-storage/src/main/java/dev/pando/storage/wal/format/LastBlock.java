package dev.pando.storage.wal.format;

import dev.pando.storage.Disk;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The used part of the disk block in which a segment's last frame ends, which the next append writes again. It is
 * copied from verified frames and not re-read, because a bit flipped in that read would overwrite good data. Not
 * thread-safe.
 */
public final class LastBlock {
    private final byte[] bytes = new byte[Disk.BLOCK_BYTES];
    private int length;

    /** Records the next verified frame. */
    void take(Frame frame) {
        long block = frame.end() & -Disk.BLOCK_BYTES;
        long from = Math.max(frame.offset(), block);
        long to = frame.offset() + frame.header().length(); // the padding after this is zeros
        length = (int) (frame.end() - block);
        int known = (int) (from - block);
        int content = (int) Math.max(0, to - from);
        if (content > 0) {
            frame.window().get(frame.at() + (int) (from - frame.offset()), bytes, known, content);
        }
        Arrays.fill(bytes, known + content, length, (byte) 0);
    }

    /** Returns the bytes from the start of the block to the end of the last frame. */
    public ByteBuffer content() {
        return ByteBuffer.wrap(bytes, 0, length);
    }
}
