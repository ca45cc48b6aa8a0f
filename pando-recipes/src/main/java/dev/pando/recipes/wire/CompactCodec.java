package dev.pando.recipes.wire;

import dev.pando.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The base class of the recipes' hand-written binary codecs. */
public abstract class CompactCodec<T> implements Codec<T> {

    protected abstract void write(T value, DataOutput out) throws IOException;

    /** @throws IOException if the input is not valid output of {@link #write} */
    protected abstract T read(DataInput in) throws IOException;

    /** Returns the type letter of an encoded command, or 0 if it is empty. */
    public static int typeOf(byte[] encoded) {
        return encoded.length == 0 ? 0 : encoded[0];
    }

    /** @throws IllegalArgumentException if the value cannot be encoded */
    @Override
    public byte[] encode(T value) {
        ArrayOutput bytes = new ArrayOutput();
        try {
            write(value, bytes);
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
            T value = read(new BufferInput(bytes));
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
}
