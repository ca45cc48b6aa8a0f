package dev.pando.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pando.Entry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;

/** Encodes a log entry as a JSON object. */
public final class EntryJson {
    private EntryJson() {}

    public static byte[] of(Entry entry) {
        ByteArrayOutputStream out =
                new ByteArrayOutputStream(128 + entry.encoded().payloadLength());
        try (JsonGenerator json = Json.FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeNumberField("index", entry.index());
            json.writeNumberField("term", entry.term());
            json.writeStringField("kind", entry.kind().name().toLowerCase(Locale.ROOT));
            json.writeNumberField("timeMs", entry.timeMs());
            if (entry.kind() == Entry.Kind.DATA) {
                writePayload(json, entry.payload());
            }
            Optional<String> note = entry.note();
            if (note.isPresent()) {
                json.writeStringField("note", note.get());
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static void writePayload(JsonGenerator json, byte[] payload) throws IOException {
        String text = Utf8.decode(payload);
        if (text != null) {
            json.writeStringField("payload", text);
        } else {
            json.writeBinaryField("payloadBase64", payload);
        }
    }
}
