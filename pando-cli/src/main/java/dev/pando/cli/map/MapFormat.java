package dev.pando.cli.map;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.TerminalText;
import dev.pando.recipes.MapValue;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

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
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(value.bytes());
        CharBuffer chars = CharBuffer.allocate(bytes.remaining());
        StringBuilder text = new StringBuilder();
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.decode(bytes, chars.clear(), true);
            text.append(column(chars.flip().toString()));
            if (result.isError()) {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes.get()));
            }
        }
        return text.toString();
    }
}
