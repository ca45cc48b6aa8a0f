package dev.pando.cli.support;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes text from applications, such as state machine names and exception messages, safe to print on a terminal. */
public final class TerminalText {
    /** Control characters, line separators, and characters that are invisible or change the text direction. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private TerminalText() {}

    /** Replaces each unprintable character by its Unicode escape. */
    public static String escape(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u%04x".formatted(found.group().codePointAt(0))));
    }
}
