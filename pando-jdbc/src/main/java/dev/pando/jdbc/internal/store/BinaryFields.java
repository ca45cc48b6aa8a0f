package dev.pando.jdbc.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** Encodes the fields of a command: a number in eight bytes, and a text or bytes after a length of four. Stateless. */
final class BinaryFields {
    private BinaryFields() {}

    /** @param fields each is a {@code Long}, a {@code String} or a {@code byte[]} */
    static byte[] encode(Object... fields) {
        int size = 0;
        for (Object field : fields) {
            size += field instanceof Long ? Long.BYTES : Integer.BYTES + bytesOf(field).length;
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        for (Object field : fields) {
            if (field instanceof Long number) {
                out.putLong(number);
            } else {
                byte[] bytes = bytesOf(field);
                out.putInt(bytes.length).put(bytes);
            }
        }
        return out.array();
    }

    private static byte[] bytesOf(Object field) {
        return field instanceof String text ? text.getBytes(UTF_8) : (byte[]) field;
    }

    static String text(ByteBuffer in) {
        return new String(bytes(in), UTF_8);
    }

    static byte[] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
