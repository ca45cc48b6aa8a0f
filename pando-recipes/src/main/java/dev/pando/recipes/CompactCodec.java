package dev.pando.recipes;

import dev.pando.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;

/** The base class of the recipes' hand-written binary codecs. */
abstract class CompactCodec<T> implements Codec<T> {

    abstract void write(T value, DataOutput out) throws IOException;

    /** @throws IOException if the input is not valid output of {@link #write} */
    abstract T read(DataInput in) throws IOException;

    /** @throws IllegalArgumentException if the value cannot be encoded */
    @Override
    public byte[] encode(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(value, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot encode a recipe's command or result: " + e, e);
        }
        return bytes.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        try {
            T value = read(new DataInputStream(in));
            if (in.available() > 0) {
                throw new IOException("Found " + in.available() + " unexpected trailing bytes.");
            }
            return value;
        } catch (EOFException e) {
            throw new IllegalArgumentException(
                    "Cannot decode " + bytes.length + " bytes as a recipe's command or result: the data is truncated.",
                    e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "Cannot decode " + bytes.length + " bytes as a recipe's command or result: " + e, e);
        }
    }
}
