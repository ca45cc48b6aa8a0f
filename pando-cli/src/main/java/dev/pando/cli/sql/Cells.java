package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pando.service.store.Browse;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Converts the values of a result. Each {@link Database} returns them in the JSON form that {@link Browse} defines. */
final class Cells {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private Cells() {}

    /** @param value null, a number, a text or a blob */
    static JsonNode of(@Nullable Object value) {
        return switch (value) {
            case null -> NODES.nullNode();
            case Double real -> NODES.numberNode(real);
            case Number integer -> NODES.numberNode(integer.longValue());
            case byte[] blob ->
                NODES.objectNode()
                        .put("base64", Base64.getEncoder().encodeToString(blob))
                        .put("length", blob.length);
            default -> NODES.textNode(value.toString());
        };
    }

    /** Returns the text of a value other than NULL. A blob is an SQL literal, and a truncated value states its length. */
    static String textOf(JsonNode cell) {
        if (!cell.isObject()) {
            return cell.asText();
        }
        long length = cell.path("length").asLong();
        if (cell.has("truncated")) {
            return cell.path("truncated").asText() + "... (truncated from " + length + " characters)";
        }
        byte[] blob = Base64.getDecoder().decode(cell.path("base64").asText());
        String literal = "x'" + HexFormat.of().formatHex(blob) + "'";
        return blob.length == length ? literal : literal + "... (truncated from " + length + " bytes)";
    }
}
