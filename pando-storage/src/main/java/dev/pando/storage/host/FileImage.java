package dev.pando.storage.host;

import dev.pando.storage.Disk;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/** A small file in memory, which stores each block without its trailing zeros. Not thread-safe. */
final class FileImage {
    /** The size of a replica's first segment. */
    static final int MAX_BYTES = 64 << 10;

    private static final int BLOCK = Disk.BLOCK_BYTES;
    private static final int ZEROS_STEP = 128;
    private static final byte[] ZEROS = new byte[BLOCK];
    private static final byte[] EMPTY = {};

    /** A block is replaced, never modified. */
    private byte[][] blocks = {};

    private int size;

    int size() {
        return size;
    }

    int read(ByteBuffer target, long position) {
        int total = (int) Math.max(0, Math.min(target.remaining(), size - position));
        for (int done = 0; done < total; ) {
            int at = (int) position + done;
            byte[] block = blocks[at / BLOCK];
            int length = Math.min(total - done, BLOCK - at % BLOCK);
            int from = Math.min(at % BLOCK, block.length);
            int stored = Math.min(length, block.length - from);
            target.put(block, from, stored).put(ZEROS, 0, length - stored);
            done += length;
        }
        return total;
    }

    /** Returns false, and changes nothing, if the file would be too large or its encoding would grow by more. */
    boolean tryWrite(ByteBuffer source, long position, int maxGrowthBytes) {
        if (position + source.remaining() > MAX_BYTES) {
            return false;
        }
        int end = (int) position + source.remaining();
        byte[][] changed = resized(Math.max(size, end));
        ByteBuffer rest = source.duplicate();
        byte[] whole = new byte[BLOCK];
        while (rest.hasRemaining()) {
            int at = end - rest.remaining();
            byte[] old = changed[at / BLOCK];
            System.arraycopy(ZEROS, 0, whole, 0, BLOCK);
            System.arraycopy(old, 0, whole, 0, old.length);
            rest.get(whole, at % BLOCK, Math.min(rest.remaining(), BLOCK - at % BLOCK));
            changed[at / BLOCK] = trimmed(whole, BLOCK);
        }
        if (encodedBytes(changed) - encodedBytes(blocks) > maxGrowthBytes) {
            return false;
        }
        blocks = changed;
        size = Math.max(size, end);
        source.position(source.limit());
        return true;
    }

    void truncate(long newSize) {
        size = (int) Math.min(size, newSize);
        blocks = resized(size);
        if (size % BLOCK > 0) {
            byte[] last = blocks[size / BLOCK];
            blocks[size / BLOCK] = trimmed(last, Math.min(last.length, size % BLOCK));
        }
    }

    private byte[][] resized(int bytes) {
        byte[][] copy = Arrays.copyOf(blocks, (bytes + BLOCK - 1) / BLOCK);
        Arrays.fill(copy, Math.min(blocks.length, copy.length), copy.length, EMPTY);
        return copy;
    }

    private static byte[] trimmed(byte[] block, int length) {
        int end = length;
        while (end >= ZEROS_STEP && Arrays.equals(block, end - ZEROS_STEP, end, ZEROS, 0, ZEROS_STEP)) {
            end -= ZEROS_STEP;
        }
        while (end > 0 && block[end - 1] == 0) {
            end--;
        }
        return end == 0 ? EMPTY : Arrays.copyOf(block, end);
    }

    /** Returns how many zeros before an offset are not stored, but will be once data follows them. */
    int omittedBefore(long offset) {
        return offset >= size ? 0 : Math.max(0, (int) offset % BLOCK - blocks[(int) offset / BLOCK].length);
    }

    int encodedBytes() {
        return encodedBytes(blocks);
    }

    private static int encodedBytes(byte[][] blocks) {
        int bytes = Integer.BYTES;
        for (byte[] block : blocks) {
            bytes += Short.BYTES + block.length;
        }
        return bytes;
    }

    void encode(ByteBuffer out) {
        out.putInt(size);
        for (byte[] block : blocks) {
            out.putShort((short) block.length).put(block);
        }
    }

    static FileImage decode(ByteBuffer in) {
        FileImage file = new FileImage();
        file.size = Objects.checkIndex(in.getInt(), MAX_BYTES + 1);
        file.blocks = file.resized(file.size);
        for (int i = 0; i < file.blocks.length; i++) {
            int length = Objects.checkIndex(in.getShort(), BLOCK + 1);
            file.blocks[i] = length == 0 ? EMPTY : new byte[length];
            in.get(file.blocks[i]);
        }
        return file;
    }
}
