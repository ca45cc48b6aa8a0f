package dev.pando.service.rows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A row's key, decoded without its class.
 *
 * @param value a number, a boolean or a text; for a key of several parts, a list of those
 */
public record StoredKey(String table, Object value) {
    public static StoredKey decode(byte[] key) {
        int nameLength = 0;
        while (key[nameLength] != 0) {
            nameLength++;
        }
        ByteBuffer in = ByteBuffer.wrap(key).position(nameLength + 1);
        List<Object> parts = new ArrayList<>();
        while (in.hasRemaining()) {
            Object part = KeyPart.next(in).read(in);
            parts.add(part instanceof Number || part instanceof Boolean ? part : part.toString());
        }
        return new StoredKey(new String(key, 0, nameLength, US_ASCII), parts.size() == 1 ? parts.get(0) : parts);
    }
}
