package dev.pando.cli.map;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.support.TerminalText;
import dev.pando.http.json.Json;
import dev.pando.recipes.MapValue;

/** Formats keys and values, as JSON with the field names of the HTTP API, or as columns of a line. */
final class MapFormat {
    private MapFormat() {}

    static ObjectNode json(String key, long version) {
        return Json.object().put("key", key).put("version", version);
    }

    static ObjectNode json(String key, MapValue value) {
        ObjectNode node = json(key, value.version());
        Json.putBytes(node, "value", value.bytes());
        value.expiryMs().ifPresent(expiry -> node.put("expiresAtMs", expiry));
        return node;
    }

    /** Returns the key with its control characters escaped, so that it stays within its line and column. */
    static String column(String key) {
        return TerminalText.escapeControls(key);
    }

    /** Like {@link #column(String)}, and escapes bytes that are not UTF-8. */
    static String column(MapValue value) {
        return TerminalText.escapeControls(value.bytes());
    }
}
