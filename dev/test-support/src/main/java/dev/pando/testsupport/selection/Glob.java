package dev.pando.testsupport.selection;

import java.util.regex.Pattern;

/**
 * A pattern for paths or class names. {@code *} matches within one folder or package name, {@code **} matches across
 * them, and <code>{a,b}</code> matches either word.
 *
 * @param text the pattern as it was written
 * @param regex its translation
 */
record Glob(String text, Pattern regex) {
    private static final Pattern TOKEN = Pattern.compile("\\*\\*|.");

    static Glob ofPaths(String text) {
        return new Glob(text, Pattern.compile(translate(text, '/')));
    }

    /** The text omits the prefix {@code dev.pando.}, which all classes share. */
    static Glob ofClasses(String text) {
        return new Glob(text, Pattern.compile("dev\\.pando\\." + translate(text, '.')));
    }

    private static String translate(String text, char separator) {
        StringBuilder regex = new StringBuilder();
        TOKEN.matcher(text).results().forEach(token -> regex.append(translateToken(token.group(), separator)));
        return regex.toString();
    }

    private static String translateToken(String token, char separator) {
        return switch (token) {
            case "**" -> ".*";
            case "*" -> "[^" + separator + "]*";
            case "{" -> "(?:";
            case "," -> "|";
            case "}" -> ")";
            default -> Pattern.quote(token);
        };
    }

    boolean matches(String name) {
        return regex.matcher(name).matches();
    }
}
