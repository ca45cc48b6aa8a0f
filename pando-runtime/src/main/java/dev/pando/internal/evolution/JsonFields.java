package dev.pando.internal.evolution;

import static dev.pando.internal.format.Checksums.extend;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Adds the values of one JSON result to the {@link FieldSums}, and computes a checksum of the whole. Neither depends on
 * how the JSON is spelled, or on the order of keys or of array elements, because equal maps and sets iterate in
 * different orders in different JVMs.
 *
 * <p>A value's <em>path</em> is the key of its sum. All elements of an array have one path, and so have all values of a
 * map. A value's <em>place</em> is its occurrence: it covers the command's index and the names above the value,
 * including the keys of maps. The value of an array itself is its length.
 *
 * <p>This is a recursive-descent parser that builds no tree. Not thread-safe.
 */
final class JsonFields {
    /** Bounds the recursion. Deeper text does not count as JSON. */
    private static final int MAX_DEPTH = 1_000;

    // The types of values other than objects, arrays, strings, true, false and null, which have their first character.
    private static final int NUMBER = '0';

    // The steps of a path other than a field's name.
    private static final long ROOT = 4;
    private static final long ELEMENT = 5;
    private static final long MAP_VALUE = 6;
    private static final long MAP_KEYS = 7;
    private static final long AS_DOUBLE = 8;
    private static final long AS_DIGITS = 9;

    /** The checksum of the name of a string at the top level that members do not compare. */
    private static final long UNCOMPARED = new JsonText("\"@uncompared\"".getBytes(UTF_8)).readString();

    private final EncodedResult result;
    private final JsonText text;
    private final FieldSums fields;
    private int rootType;

    JsonFields(EncodedResult result, FieldSums fields) {
        this.result = result;
        this.text = new JsonText(result.bytes());
        this.fields = fields;
    }

    /**
     * Returns the checksum of the whole result. Unless the result {@link #isValid}, the caller must discard the sums.
     */
    long addAll(long index) {
        int first = text.peekToken();
        rootType = first == '{' || first == '[' ? first : '"';
        long path = extend(extend(0, ROOT), rootType);
        long checksum = addValue(path, extend(path, index), 0);
        int after = text.peekToken();
        text.require(after < 0);
        return checksum;
    }

    boolean isValid() {
        return text.isValid();
    }

    /** Returns whether the result is an object, an array or a scalar, as a character that can start one. */
    int rootType() {
        return rootType;
    }

    /** Reads a value, and returns its checksum. */
    private long addValue(long path, long place, int depth) {
        text.require(depth <= MAX_DEPTH);
        return switch (text.peekToken()) {
            case '{' -> addObject(path, place, depth);
            case '[' -> addArray(path, place, depth);
            case '"' -> add(path, place, '"', text.readString());
            case 't' -> addWord(path, place, "true");
            case 'f' -> addWord(path, place, "false");
            case 'n' -> addWord(path, place, "null");
            default -> addNumber(path, place);
        };
    }

    private long add(long path, long place, int type, long content) {
        long value = extend(extend(0, type), content);
        fields.add(path, place, value);
        return value;
    }

    private long addWord(long path, long place, String word) {
        text.expectWord(word);
        return add(path, place, word.charAt(0), 0);
    }

    private long addObject(long path, long place, int depth) {
        text.expect('{');
        boolean isMap = result.isMap(text.position());
        boolean hasFloatKeys = result.isFloat(text.position());
        long checksum = add(path, place, '{', 0);
        long names = 0;
        for (int count = 0; text.isValid() && text.peekToken() != '}'; count++) {
            if (count > 0) {
                text.expect(',');
            }
            long name = hasFloatKeys ? readFloatKey() : text.readString();
            text.expect(':');
            if (depth == 0 && !isMap && name == UNCOMPARED && text.peekToken() == '"') {
                text.readString();
                continue;
            }
            long value = addValue(extend(path, isMap ? MAP_VALUE : name), extend(place, name), depth + 1);
            names += name;
            checksum += extend(name, value);
        }
        text.expect('}');
        if (isMap) {
            fields.addOutsideShape(extend(path, MAP_KEYS), place, names);
        }
        return checksum;
    }

    /** A key is a string, but its text depends on the JDK like that of a number. */
    private long readFloatKey() {
        text.peekToken();
        int start = text.position();
        long checksum = text.readString();
        try {
            String number = text.isValid() ? text.textFrom(start).replace("\"", "") : "";
            return extend(1, Float.floatToIntBits((float) Double.parseDouble(number)));
        } catch (NumberFormatException e) { // the map has other keys too, or its own key serializer
            return checksum;
        }
    }

    private long addArray(long path, long place, int depth) {
        text.expect('[');
        long elementPath = extend(path, ELEMENT);
        long elementPlace = extend(place, ELEMENT);
        long elements = 0;
        int length = 0;
        for (; text.isValid() && text.peekToken() != ']'; length++) {
            if (length > 0) {
                text.expect(',');
            }
            long value = addValue(elementPath, elementPlace, depth + 1);
            elements += extend(ELEMENT, value);
        }
        text.expect(']');
        return add(path, place, '[', length) + elements;
    }

    /**
     * JDKs print some floats and doubles with different digits. A number is therefore added as a float, as a double and
     * as digits, but only at the precisions that it may have. Two members compare those that both have added.
     */
    private long addNumber(long path, long place) {
        int start = text.position();
        double number = text.readNumber();
        long checksum = add(path, place, NUMBER, Float.floatToIntBits((float) number));
        if (!text.isValid() || result.isFloat(text.position())) {
            return checksum;
        }
        checksum += add(extend(path, AS_DOUBLE), extend(place, AS_DOUBLE), NUMBER, Double.doubleToLongBits(number));
        long digits = text.preciseDigitsFrom(start);
        if (digits != 0) {
            checksum += add(extend(path, AS_DIGITS), extend(place, AS_DIGITS), NUMBER, digits);
        }
        return checksum;
    }
}
