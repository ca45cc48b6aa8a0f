package dev.pando.http.json;

import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.ProblemException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Strict conversions of text. The JDK's convenient ones replace invalid input instead of rejecting it. */
public final class Utf8 {
    private static final char REPLACEMENT = 0xFFFD;

    private Utf8() {}

    /** Returns null if the bytes are not valid UTF-8. */
    static @Nullable String decode(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /** Returns whether the text has no unpaired surrogate, which UTF-8 cannot represent. */
    static boolean canEncode(String text) {
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                return false;
            }
            index += Character.charCount(codePoint);
        }
        return true;
    }

    /**
     * Decodes a part of a request's path or query. Characters outside ASCII may also be unencoded, as curl sends them.
     *
     * @param where names the part in an error message
     * @throws ProblemException if the text is not percent-encoded UTF-8
     */
    public static String percentDecode(String text, String where) {
        if (isUnescapedAscii(text)) {
            return text;
        }
        byte[] raw = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(raw.length);
        // Jetty decodes the request line, and leaves a replacement character where unencoded bytes were invalid.
        boolean isValid = text.indexOf(REPLACEMENT) < 0;
        int index = 0;
        while (isValid && index < raw.length) {
            if (raw[index] != '%') {
                bytes.write(raw[index++]);
            } else if (index + 2 < raw.length
                    && HexFormat.isHexDigit(raw[index + 1])
                    && HexFormat.isHexDigit(raw[index + 2])) {
                bytes.write(16 * HexFormat.fromHexDigit(raw[index + 1]) + HexFormat.fromHexDigit(raw[index + 2]));
                index += 3;
            } else {
                isValid = false;
            }
        }
        String decoded = isValid ? decode(bytes.toByteArray()) : null;
        if (decoded == null) {
            throw ProblemException.invalid(
                    "'" + ClientText.brief(text) + "' in the " + where + " is not valid percent-encoded UTF-8.");
        }
        return decoded;
    }

    /** Jetty reads a header as Latin-1, as some clients write it. Others write UTF-8, which must give the same text. */
    public static String ofHeader(String value) {
        return Objects.requireNonNullElse(decode(value.getBytes(StandardCharsets.ISO_8859_1)), value);
    }

    private static boolean isUnescapedAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each == '%' || each >= 0x80) {
                return false;
            }
        }
        return true;
    }
}
