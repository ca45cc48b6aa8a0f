package dev.pando.service.rows;

import java.util.Arrays;

/** Collects the bytes of one key. */
final class KeyBuffer {
    private byte[] bytes;
    private int length;

    KeyBuffer(byte[] start) {
        this.bytes = Arrays.copyOf(start, start.length + 48);
        this.length = start.length;
    }

    /** Adds the lowest eight bits of a number. */
    void add(int value) {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length);
        }
        bytes[length] = (byte) value;
        length++;
    }

    /** Adds a signed number with its sign bit inverted, so that negative numbers come first. */
    void addSigned(long value, int byteCount) {
        long shifted = value ^ (1L << (byteCount * Byte.SIZE - 1));
        for (int i = byteCount - 1; i >= 0; i--) {
            add((int) (shifted >>> (i * Byte.SIZE)));
        }
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, length);
    }
}
