package dev.pando.internal.evolution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.internal.format.Checksums;

/**
 * Reads the tokens of JSON in UTF-8 for {@link JsonFields}. Malformed input throws nothing, and only clears
 * {@link #isValid}. Not thread-safe.
 */
final class JsonText {
    /** A double holds every integer with this many digits. */
    private static final int EXACT_DIGITS = 15;

    /** No JDK prints a double with more significant digits. */
    private static final int MAX_PRINTED_DIGITS = 18;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final byte[] json;
    private int position;
    private boolean isValid = true;

    JsonText(byte[] json) {
        this.json = json;
    }

    static boolean startsObjectOrArray(byte[] bytes) {
        int first = new JsonText(bytes).peekToken();
        return first == '{' || first == '[';
    }

    boolean isValid() {
        return isValid;
    }

    void require(boolean condition) {
        isValid &= condition;
    }

    int position() {
        return position;
    }

    /** Skips white space, and returns the next byte without consuming it; -1 at the end. */
    int peekToken() {
        int unit = peek();
        while (unit == ' ' || unit == '\n' || unit == '\r' || unit == '\t') {
            position++;
            unit = peek();
        }
        return unit;
    }

    void expect(char expected) {
        int found = peekToken();
        require(found == expected);
        position++;
    }

    void expectWord(String word) {
        for (int i = 0; i < word.length(); i++) {
            int found = next();
            require(found == word.charAt(i));
        }
    }

    /** Reads a quoted string, and returns a checksum of its characters, however they are escaped. */
    long readString() {
        expect('"');
        long checksum = 1;
        int unit = next();
        while (unit != '"' && unit >= ' ') {
            int character = unit == '\\' ? readEscape() : unit < 0x80 ? unit : readMultiByte(unit);
            if (Character.isSupplementaryCodePoint(character)) { // as two escapes would spell it
                checksum = append(checksum, Character.highSurrogate(character));
                character = Character.lowSurrogate(character);
            }
            checksum = append(checksum, character);
            unit = next();
        }
        require(unit == '"');
        return Checksums.extend(checksum, 0);
    }

    /** Is cheaper than {@link Checksums#extend}, which mixes the result once at the end. */
    private static long append(long checksum, int character) {
        return Long.rotateLeft((checksum ^ character) * MULTIPLIER, 29);
    }

    private int readEscape() {
        int letter = next();
        if (letter != 'u') {
            int found = ESCAPES.indexOf(letter);
            require(found >= 0);
            return found >= 0 ? ESCAPED.charAt(found) : 0;
        }
        int character = 0;
        for (int i = 0; i < 4; i++) {
            int digit = Character.digit(next(), 16);
            require(digit >= 0);
            character = character << 4 | digit;
        }
        return character;
    }

    private int readMultiByte(int first) {
        int further = first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : 1;
        int character = first & (0x3f >> further);
        require(first >= 0xc0);
        for (int i = 0; i < further; i++) {
            int unit = next();
            require(unit >> 6 == 0b10);
            character = character << 6 | (unit & 0x3f);
        }
        return character;
    }

    /** Reads a number, and returns the nearest double. */
    double readNumber() {
        int start = position;
        boolean isNegative = peek() == '-';
        position += isNegative ? 1 : 0;
        long integer = readDigits();
        int integerEnd = position;
        if (peek() == '.') {
            position++;
            readDigits();
        }
        if (peek() == 'e' || peek() == 'E') {
            position++;
            position += peek() == '+' || peek() == '-' ? 1 : 0;
            readDigits();
        }
        if (!isValid || (position == integerEnd && position - start <= EXACT_DIGITS)) {
            return (double) (isNegative ? -integer : integer);
        }
        return Double.parseDouble(textFrom(start)) + 0.0; // the addition turns -0.0 into 0.0
    }

    /** Reads at least one digit. The value may overflow. */
    private long readDigits() {
        int start = position;
        long value = 0;
        while (peek() >= '0' && peek() <= '9') {
            value = 10 * value + (next() - '0');
        }
        require(position > start);
        return value;
    }

    /**
     * Returns a checksum of the significant digits of the number that was just read, if it may be more precise than a
     * double, like a large {@code long}. Returns 0 for any other number, whose digits may depend on who printed it.
     */
    long preciseDigitsFrom(int start) {
        long running = 1;
        long checksum = 0;
        int count = 0;
        int significantCount = 0;
        boolean isInteger = true;
        for (int i = start; i < position; i++) {
            byte unit = json[i];
            if (unit == 'e' || unit == 'E') {
                isInteger = false;
                break;
            }
            isInteger &= unit != '.';
            if (unit > '0' || (unit == '0' && count > 0)) {
                count++;
                running = append(running, unit);
            }
            if (unit > '0') {
                significantCount = count;
                checksum = running;
            }
        }
        boolean isPrecise = isInteger ? count > EXACT_DIGITS : significantCount > MAX_PRINTED_DIGITS;
        return isPrecise ? checksum : 0;
    }

    /** Returns the text from an offset to the current position, with one character for each byte. */
    String textFrom(int start) {
        return new String(json, start, position - start, ISO_8859_1);
    }

    private int next() {
        int unit = peek();
        position++;
        return unit;
    }

    private int peek() {
        return position < json.length ? Byte.toUnsignedInt(json[position]) : -1;
    }
}
