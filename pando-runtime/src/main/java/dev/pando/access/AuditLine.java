package dev.pando.access;

import java.util.HexFormat;
import java.util.StringJoiner;

/** Builds one JSON object of the audit log. Its text is printable ASCII, so no name can forge a line or control a terminal. */
final class AuditLine {
    private static final int MAX_VALUE_LENGTH = 400;

    private final StringJoiner fields = new StringJoiner(",", "{", "}");

    AuditLine with(String name, String value) {
        fields.add("\"" + name + "\":\"" + escape(value) + "\"");
        return this;
    }

    AuditLine with(String name, long value) {
        fields.add("\"" + name + "\":" + value);
        return this;
    }

    /** Escapes a text for a JSON string, and shortens a long one. */
    static String escape(String value) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (text.length() >= MAX_VALUE_LENGTH && !Character.isSurrogatePair(value.charAt(i - 1), c)) {
                return text + "...";
            }
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ' || c > '~') {
                text.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }

    @Override
    public String toString() {
        return fields.toString();
    }
}
