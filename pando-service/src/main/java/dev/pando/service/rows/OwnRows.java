package dev.pando.service.rows;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.values.JsonType;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Encodes the rows in which a store describes its tables and indexes. The service's mapper has no part in that. */
public final class OwnRows {
    private static final ObjectMapper JSON = new ObjectMapper(JsonType.newFactory());

    private OwnRows() {}

    public static byte[] encode(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static <T> T decode(byte[] encoded, Class<T> type) {
        try {
            return JSON.readValue(encoded, type);
        } catch (IOException e) {
            throw new UncheckedIOException("A stored " + type.getSimpleName() + " does not decode.", e);
        }
    }
}
