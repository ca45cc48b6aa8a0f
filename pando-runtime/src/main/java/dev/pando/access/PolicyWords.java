package dev.pando.access;

import java.util.ArrayList;
import java.util.List;

/** Splits a line of an access file into words. Stateless. */
final class PolicyWords {
    /** @param comment the rest of the line from its {@code #}; empty if there is none */
    record Line(List<String> words, String comment) {}

    private PolicyWords() {}

    /**
     * Returns the words and the comment, which starts at a {@code #} that begins a word. Double quotes keep spaces
     * in a word, and two double quotes between them are one literal quote.
     *
     * @throws IllegalArgumentException if a quote is not closed, or a word has a character that cannot be seen
     */
    static Line split(String line) {
        List<String> words = new ArrayList<>();
        int position = skipSpaces(line, 0);
        while (position < line.length() && line.charAt(position) != '#') {
            int end = endOfWord(line, position);
            words.add(unquote(line.substring(position, end)));
            position = skipSpaces(line, end);
        }
        return new Line(words, line.substring(position));
    }

    private static int skipSpaces(String line, int start) {
        int position = start;
        while (position < line.length() && isSpace(line.charAt(position))) {
            position++;
        }
        return position;
    }

    private static int endOfWord(String line, int start) {
        boolean isQuoted = false;
        for (int position = start; position < line.length(); position++) {
            char c = line.charAt(position);
            if (c == '"') {
                isQuoted = !isQuoted;
            } else if (!isQuoted && isSpace(c)) {
                return position;
            } else if (!isQuoted && c == '#') {
                throw new IllegalArgumentException(
                        "Put a space before a comment, or double quotes around a name that contains '#'.");
            }
        }
        if (isQuoted) {
            throw new IllegalArgumentException("A double quote is not closed.");
        }
        return line.length();
    }

    private static String unquote(String word) {
        StringBuilder text = new StringBuilder();
        boolean isQuoted = false;
        char previous = ' ';
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            checkVisible(c);
            boolean isDoubledQuote = !isQuoted && previous == '"';
            if (c != '"' || isDoubledQuote) {
                text.append(c);
            }
            if (c == '"') {
                isQuoted = !isQuoted;
            }
            previous = c;
        }
        return text.toString();
    }

    /**
     * Rejects an invisible or undecodable character, with which a {@code deny} line would look right but match no
     * caller.
     */
    private static void checkVisible(char c) {
        if (c == '\ufffd') {
            throw new IllegalArgumentException("The line is not valid UTF-8. Save the file as UTF-8.");
        }
        if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) {
            throw new IllegalArgumentException(
                    "The line contains the invisible character U+%04X. Remove it.".formatted((int) c));
        }
    }

    /** Text from a web page may have no-break spaces, and concatenated files may have several byte order marks. */
    private static boolean isSpace(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\ufeff';
    }
}
