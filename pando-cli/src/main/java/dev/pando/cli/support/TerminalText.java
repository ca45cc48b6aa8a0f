package dev.pando.cli.support;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes text from applications, such as state machine names and exception messages, safe to print on a terminal. */
public final class TerminalText {
    /** Control characters, line separators, and characters that are invisible or change the text direction. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private TerminalText() {}

    /**
     * Returns whether a character can control a terminal or reorder its text: C0, DEL, C1, the Unicode line separators
     * and the bidirectional controls. Joiners are not included, because emoji and some scripts need them.
     */
    static boolean isControl(char c) {
        return Character.isISOControl(c)
                || c == 0x061c
                || c == 0x200e
                || c == 0x200f
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }

    static String escaped(char c) {
        return "\\u" + HexFormat.of().toHexDigits(c);
    }

    /** Replaces each control character by its Unicode escape. This does not change the value of a JSON string. */
    public static String escapeControls(String text) {
        StringBuilder result = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isControl(c)) {
                result.append(escaped(c));
            } else {
                result.append(c);
            }
        }
        return result.toString();
    }

    /** Like {@link #escapeControls(String)}, and escapes bytes that are not UTF-8. */
    public static String escapeControls(byte[] value) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(value);
        CharBuffer chars = CharBuffer.allocate(bytes.remaining());
        StringBuilder text = new StringBuilder();
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.decode(bytes, chars.clear(), true);
            text.append(escapeControls(chars.flip().toString()));
            if (result.isError()) {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes.get()));
            }
        }
        return text.toString();
    }

    /** Replaces each unprintable character by its Unicode escape. */
    public static String escape(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u%04x".formatted(found.group().codePointAt(0))));
    }
}
