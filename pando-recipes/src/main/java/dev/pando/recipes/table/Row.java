package dev.pando.recipes.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key and its value in a {@link PackedTree}, as a range of an array. The range holds the key's length as a varint,
 * the key in UTF-8, and then any further bytes. A row may also have an <i>attachment</i>: an object that is kept by
 * reference, such as a value that is too large to pack.
 *
 * <p>A row that was read from a tree is valid until that tree changes.
 */
public final class Row {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes;
    private final int start;
    private final int keyStart;
    private final int keyEnd;
    private final int end;
    private final @Nullable Object attachment;

    public Row(byte[] bytes, int start, int end, @Nullable Object attachment) {
        this.bytes = bytes;
        this.start = start;
        this.keyStart = afterLength(bytes, start);
        this.keyEnd = keyStart + lengthBetween(bytes, start, keyStart);
        this.end = end;
        this.attachment = attachment;
    }

    private static int afterLength(byte[] bytes, int start) {
        int last = start;
        while (bytes[last] < 0) {
            last++;
        }
        return last + 1;
    }

    private static int lengthBetween(byte[] bytes, int start, int end) {
        int length = bytes[end - 1];
        for (int i = end - 2; i >= start; i--) {
            length = (length << 7) | (bytes[i] & 0x7f);
        }
        return length;
    }

    public String key() {
        return new String(bytes, keyStart, keyEnd - keyStart, UTF_8);
    }

    /** Returns the bytes that follow the key. */
    public ByteBuffer value() {
        return ByteBuffer.wrap(bytes, keyEnd, end - keyEnd);
    }

    public @Nullable Object attachment() {
        return attachment;
    }

    int length() {
        return end - start;
    }

    void copyTo(byte[] target, int offset) {
        System.arraycopy(bytes, start, target, offset, length());
    }

    Row copy() {
        return new Row(Arrays.copyOfRange(bytes, start, end), 0, length(), attachment);
    }

    /** Returns a row that has only this row's key, and another attachment. */
    Row keyWith(@Nullable Object other) {
        return new Row(bytes, start, keyEnd, other);
    }

    /** Compares this row's key with that of a packed row, in the order of {@link String#compareTo}. */
    int compareToRowAt(byte[] other, int otherStart) {
        int otherKeyStart = afterLength(other, otherStart);
        int otherLength = lengthBetween(other, otherStart, otherKeyStart);
        int length = keyEnd - keyStart;
        int shorter = Math.min(length, otherLength);
        int same = equalBytes(other, otherKeyStart, shorter);
        return same == shorter
                ? length - otherLength
                : rank(bytes[keyStart + same]) - rank(other[otherKeyStart + same]);
    }

    /** Returns the length of the prefix that this row's key has in common with that of a packed row. */
    int prefixWithRowAt(byte[] other, int otherStart) {
        int otherKeyStart = afterLength(other, otherStart);
        int otherLength = lengthBetween(other, otherStart, otherKeyStart);
        return equalBytes(other, otherKeyStart, Math.min(keyEnd - keyStart, otherLength));
    }

    /** For short keys, this is faster than {@link Arrays#mismatch(byte[], byte[])}. */
    private int equalBytes(byte[] other, int otherKeyStart, int maxBytes) {
        int same = 0;
        for (; same + Long.BYTES <= maxBytes; same += Long.BYTES) {
            long difference = (long) LONGS.get(bytes, keyStart + same) ^ (long) LONGS.get(other, otherKeyStart + same);
            if (difference != 0) {
                return same + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        while (same < maxBytes && bytes[keyStart + same] == other[otherKeyStart + same]) {
            same++;
        }
        return same;
    }

    /** Returns the key's four bytes after a prefix. Of two keys with that prefix, the one with the lower head is lower. */
    int headAfter(int prefixBytes) {
        int head = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            int position = keyStart + prefixBytes + i;
            head = (head << Byte.SIZE) | (position < keyEnd ? rank(bytes[position]) : 0);
        }
        return head ^ Integer.MIN_VALUE; // for a signed comparison
    }

    /**
     * Orders the bytes of UTF-8 as UTF-16 orders the characters. The two differ only in U+E000 to U+FFFF, which start
     * with 0xEE or 0xEF. UTF-16 puts these after the supplementary characters, which start with 0xF0 to 0xF4.
     */
    private static int rank(byte encoded) {
        int unsigned = Byte.toUnsignedInt(encoded);
        return unsigned == 0xEE || unsigned == 0xEF ? unsigned + 0x10 : unsigned;
    }
}
