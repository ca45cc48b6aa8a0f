package dev.pando.recipes.wire;

import java.io.DataOutput;
import java.util.Arrays;

/** Collects bytes without the locks that {@code DataOutputStream} and {@code ByteArrayOutputStream} take. */
public final class ArrayOutput implements DataOutput {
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

    @Override
    public void write(byte[] source) {
        write(source, 0, source.length);
    }

    @Override
    public void writeByte(int value) {
        write(value);
    }

    @Override
    public void writeBoolean(boolean value) {
        write(value ? 1 : 0);
    }

    @Override
    public void writeShort(int value) {
        write(value >>> 8);
        write(value);
    }

    @Override
    public void writeChar(int value) {
        writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        writeShort(value >>> 16);
        writeShort(value);
    }

    @Override
    public void writeLong(long value) {
        writeInt((int) (value >>> 32));
        writeInt((int) value);
    }

    @Override
    public void writeFloat(float value) {
        writeInt(Float.floatToIntBits(value));
    }

    @Override
    public void writeDouble(double value) {
        writeLong(Double.doubleToLongBits(value));
    }

    @Override
    public void writeBytes(String text) {
        text.chars().forEach(this::write);
    }

    @Override
    public void writeChars(String text) {
        text.chars().forEach(this::writeChar);
    }

    @Override
    public void writeUTF(String text) {
        throw new UnsupportedOperationException("The recipes encode text as standard UTF-8.");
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
