package dev.pando.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Helpers for writing and parsing single-line JSON. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Adds the bytes as the field {@code name} if they are valid UTF-8, and as {@code nameBase64} otherwise. */
    public static void putBytes(ObjectNode node, String name, byte[] bytes) {
        try {
            // A new decoder rejects malformed input, whereas new String(...) would replace it.
            node.put(
                    name,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes))
                            .toString());
        } catch (CharacterCodingException e) {
            node.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Converts a record of numbers to JSON, replacing -1 (unknown) with null. */
    static JsonNode known(Record numbers) {
        return withoutUnknown(MAPPER.valueToTree(numbers));
    }

    private static JsonNode withoutUnknown(ObjectNode node) {
        node.properties().forEach(field -> {
            if (field.getValue() instanceof ObjectNode nested) {
                withoutUnknown(nested);
            } else if (field.getValue().asLong() < 0) {
                field.setValue(NullNode.getInstance());
            }
        });
        return node;
    }

    /** Serializes a node without line breaks. */
    public static String line(JsonNode node) {
        try {
            return MAPPER.writeValueAsString(node);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
