package dev.pando.recipes;

import dev.pando.Codec;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The base class of the recipes' hand-written binary codecs. */
abstract class CompactCodec<T> implements Codec<T> {

    abstract void write(T value, DataOutput out) throws IOException;

    /** @throws IOException if the input is not valid output of {@link #write} */
    abstract T read(DataInput in) throws IOException;

    /** Returns the type letter of an encoded command, or 0 if it is empty. */
    static int typeOf(byte[] encoded) {
        return encoded.length == 0 ? 0 : encoded[0];
    }

    /** @throws IllegalArgumentException if the value cannot be encoded */
    @Override
    public byte[] encode(T value) {
        ArrayOutput bytes = new ArrayOutput();
        try {
            write(value, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot encode a recipe's command or result: " + e, e);
        }
        return bytes.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        return decode(ByteBuffer.wrap(bytes));
    }

    /** Reads the buffer in place, because the leader and every member decode each command. */
    @Override
    public T decode(ByteBuffer bytes) {
        int length = bytes.remaining();
        try {
            T value = read(new DataInputStream(new BufferInput(bytes)));
            if (bytes.hasRemaining()) {
                throw new IOException("Found " + bytes.remaining() + " unexpected trailing bytes.");
            }
            return value;
        } catch (EOFException e) {
            throw new IllegalArgumentException(
                    "Cannot decode " + length + " bytes as a recipe's command or result: the data is truncated.", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "Cannot decode " + length + " bytes as a recipe's command or result: " + e, e);
        }
    }

    /** Collects bytes without the lock that {@code ByteArrayOutputStream} takes for each of them. */
    private static final class ArrayOutput extends OutputStream {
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

        byte[] toByteArray() {
            return Arrays.copyOf(bytes, size);
        }
    }

    private static final class BufferInput extends InputStream {
        private final ByteBuffer buffer;

        BufferInput(ByteBuffer buffer) {
            this.buffer = buffer;
        }

        @Override
        public int read() {
            return buffer.hasRemaining() ? Byte.toUnsignedInt(buffer.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            int count = Math.min(length, buffer.remaining());
            buffer.get(target, offset, count);
            return count == 0 && length > 0 ? -1 : count;
        }

        @Override
        public int available() {
            return buffer.remaining();
        }
    }
}
