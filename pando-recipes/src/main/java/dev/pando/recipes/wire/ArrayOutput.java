package dev.pando.recipes.wire;

import java.io.OutputStream;
import java.util.Arrays;

/** Collects bytes without the lock that {@code ByteArrayOutputStream} takes for each of them. */
public final class ArrayOutput extends OutputStream {
    /** Holds the small fields that precede or follow a value. */
    private static final int SPARE_BYTES = 32;

    private byte[] bytes = new byte[SPARE_BYTES];
    private int size;

    @Override
    public void write(int value) {
        reserve(1);
        bytes[size] = (byte) value;
        size++;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        reserve(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
    }

    private void reserve(int length) {
        int needed = Math.addExact(size, length);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(needed, SPARE_BYTES)));
        }
    }

    /** Returns the array without copying it. Its first {@link #size} bytes are the output. */
    public byte[] array() {
        return bytes;
    }

    public int size() {
        return size;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }
}
