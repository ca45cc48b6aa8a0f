package dev.pando.http.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON form of a payload to append to the Raft log: {@code {"payload": "text"}} or {@code {"payloadBase64":
 * "/wA="}}.
 */
public final class PayloadJson {
    private PayloadJson() {}

    /** @throws ProblemException if the bytes have neither form */
    public static byte[] parse(byte[] bytes) {
        Json.checkEncoding(bytes);
        try (JsonParser json = Json.FACTORY.createParser(bytes)) {
            byte[] payload = json.nextToken() == JsonToken.START_OBJECT ? onlyField(json) : null;
            if (payload != null && json.nextToken() == JsonToken.END_OBJECT) {
                if (json.nextToken() != null) {
                    throw notOne(", one per line in NDJSON, but more follows the object (curl's -d removes line"
                            + " breaks; use --data-binary)");
                }
                return payload;
            }
        } catch (JsonProcessingException e) {
            throw notOne(" (" + e.getOriginalMessage() + ")");
        } catch (IOException e) { // invalid character encoding
            throw notOne(" (" + Failures.messageOf(e) + ")");
        }
        throw notOne("");
    }

    private static byte @Nullable [] onlyField(JsonParser json) throws IOException {
        String name = json.nextFieldName();
        if (json.nextToken() != JsonToken.VALUE_STRING) {
            return null;
        }
        if ("payload".equals(name)) {
            String text = json.getText();
            Json.checkText(text);
            return text.getBytes(StandardCharsets.UTF_8);
        }
        return "payloadBase64".equals(name) ? json.getBinaryValue() : null;
    }

    private static ProblemException notOne(String why) {
        return ProblemException.invalid(
                "Invalid payload: expected {\"payload\": \"text\"} or {\"payloadBase64\": \"/wA=\"}" + why + ".");
    }
}
