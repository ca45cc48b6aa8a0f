package dev.pando.json;

import dev.pando.internal.Failures;
import org.jspecify.annotations.Nullable;

/** Reports failures in the same way for Jackson 2 and Jackson 3. */
final class JsonFailures {
    private JsonFailures() {}

    static IllegalArgumentException encoding(String type, Exception cause) {
        return new IllegalArgumentException("Cannot encode " + type + " as JSON: " + Failures.messageOf(cause), cause);
    }

    /** @param advice see {@link TypeSurvey#advice} */
    static IllegalArgumentException decoding(String type, Exception cause, String advice) {
        return new IllegalArgumentException(
                "Cannot decode " + type + " from JSON: " + Failures.messageOf(cause) + advice, cause);
    }

    /** Returns the decoded value, and rejects a JSON null. */
    static <T> T requireValue(String type, @Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException(
                    "Cannot decode " + type + " from JSON: the document is a JSON null, but a value is required.");
        }
        return value;
    }
}
