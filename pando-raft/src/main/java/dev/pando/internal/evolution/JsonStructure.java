package dev.pando.internal.evolution;

import dev.pando.internal.format.Checksums;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Members compare checksums of their command results to detect a state machine that has diverged. During an upgrade,
 * JSON results can also differ harmlessly, for example because the new code adds a field. To tell the two cases apart,
 * this class computes checksums of a result's structure, separately from its values.
 *
 * <p>For example, <code>{"a":1}</code> and <code>{"a":2}</code> have the same {@link #shape}, and
 * <code>{"a":1,"b":2}</code> has another one. {@link #fieldsOf} shows that the first and the last still agree on
 * {@code a}.
 *
 * <p>The class is a recursive-descent parser that builds no tree. Names, paths and values are all represented by
 * checksums. Malformed input throws nothing, and only clears {@code isValid}. Members exchange these checksums, so
 * changing one needs a new protocol level. Not thread-safe.
 */
public final class JsonStructure {
    /** The most values that {@link #fieldsOf} returns. */
    public static final int MAX_FIELDS = 32;

    private static final int MAX_DEPTH = 200;
    private static final long LOW_HALF = 0xffff_ffffL;

    /** The path of the values in an array, which are not fields. */
    private static final long IN_ARRAY = 0;

    // The types of scalars. The type of any other number is its last '.', 'e' or 'E'.
    private static final int STRING_TYPE = '"';
    private static final int NULL_TYPE = 'n';
    private static final int BOOLEAN_TYPE = 't';
    private static final int INTEGER_TYPE = '0';

    private final byte[] json;

    /** Whether the result's checksum depends on the order of fields and on white space, so that the shape must too. */
    private final boolean isLiteral;

    /** Collects the result of {@link #fieldsOf}; null if only the structure is wanted. */
    private final @Nullable Map<Long, Long> fields;

    private int position;
    private boolean isValid = true;
    private long shape;
    /** The sum of a checksum for each top-level value, of its name and of whether it is an array. */
    private long topLevelNames;
    /** The sum of the names of the top-level values that are null or an empty array. */
    private long topLevelEmpties;

    private JsonStructure(byte[] json, ResultFormat.Kind kind, @Nullable Map<Long, Long> fields) {
        this.json = json;
        this.isLiteral = kind == ResultFormat.Kind.BYTES || kind == ResultFormat.Kind.OWN_CHECKSUM;
        this.fields = fields;
    }

    /**
     * Returns the structure of a JSON object or array. Returns null, usually without allocating, for any other result
     * and for a format that never changes.
     */
    public static @Nullable JsonStructure of(byte[] result, ResultFormat format) {
        boolean startsLikeJson = result.length >= 2 && (result[0] == '{' || result[0] == '[');
        if (format.kind() == ResultFormat.Kind.STABLE || !startsLikeJson) {
            return null;
        }
        JsonStructure structure = new JsonStructure(result, format.kind(), null);
        structure.scan(format);
        return structure.isValid ? structure : null;
    }

    /**
     * Returns the first {@link #MAX_FIELDS} strings, numbers, booleans and nulls that are not inside an array. Each key
     * is a checksum of a field's path and type, and each value a checksum of the field's content.
     */
    public static Map<Long, Long> fieldsOf(byte[] result, ResultFormat format) {
        Map<Long, Long> fields = new TreeMap<>();
        if (format.kind() != ResultFormat.Kind.OWN_CHECKSUM) { // that checksum may leave out fields that vary
            new JsonStructure(result, format.kind(), fields).scan(format);
        }
        return fields;
    }

    /**
     * Returns two checksums in one. The upper 32 bits cover the names and types of all fields, and the lower 32 bits
     * only the names at the top level.
     */
    public long shape() {
        return (shape << Integer.SIZE) | (topLevelNames & LOW_HALF);
    }

    /**
     * Returns, in the upper 32 bits, a checksum of which top-level values are null or an empty array. The lower 32 bits
     * are 1, so that a sum of outlines also counts the JSON results.
     */
    public long outline() {
        return (topLevelEmpties << Integer.SIZE) | 1;
    }

    private void scan(ResultFormat format) {
        long salt = Checksums.extend(format.kind().code, 0);
        if (format.kind() == ResultFormat.Kind.OWN_CHECKSUM) {
            salt = Checksums.extend(salt, format.id()); // another version may have another checksum
        }
        noteTopLevel(salt);
        long rootShape = readValue(/* path= */ salt, /* depth= */ 0);
        shape = Checksums.extend(salt, rootShape);
        isValid &= position == json.length;
    }

    /**
     * Adds the next value to the top-level sums, without consuming it. That value is the whole result, or one of its
     * direct fields.
     */
    private void noteTopLevel(long name) {
        int start = position;
        skipSpace();
        int first = next();
        skipSpace();
        boolean isArray = first == '[';
        boolean isEmptyArray = isArray && peek() == ']';
        boolean isNull = first == 'n';
        topLevelNames += Checksums.extend(name, isArray ? 1 : 0);
        if (isNull || isEmptyArray) {
            topLevelEmpties += name;
        }
        position = start;
    }

    /** Reads a value with the white space around it, and returns its shape. */
    private long readValue(long path, int depth) {
        isValid &= depth <= MAX_DEPTH;
        long space = skipSpace();
        long valueShape =
                switch (peek()) {
                    case '{' -> readObject(path, depth);
                    case '[' -> readArray(depth);
                    default -> readScalar(path);
                };
        space += skipSpace();
        return Checksums.extend(valueShape, space);
    }

    private long readObject(long path, int depth) {
        position++; // the opening brace
        long space = skipSpace();
        long objectShape = Checksums.extend('{', space);
        while (isValid && peek() != '}') {
            long fieldShape = readField(path, depth);
            if (isLiteral) {
                objectShape = Checksums.extend(objectShape, fieldShape);
            } else {
                objectShape += fieldShape; // a sum does not depend on the order of the fields
            }
            if (peek() != '}') {
                expect(',');
            }
        }
        position++; // the closing brace
        return objectShape;
    }

    /** Reads a name, a colon and a value, and returns their shape. */
    private long readField(long objectPath, int depth) {
        long space = skipSpace();
        long name = readString();
        space += skipSpace();
        expect(':');
        if (depth == 0) {
            noteTopLevel(name);
        }
        long fieldPath = objectPath == IN_ARRAY ? IN_ARRAY : Checksums.extend(objectPath, name);
        long valueShape = readValue(fieldPath, depth + 1);
        return Checksums.extend(name + space, valueShape);
    }

    /** Counts each distinct shape of an element once, so that an array's length is a value and not structure. */
    private long readArray(int depth) {
        position++; // the opening bracket
        long space = skipSpace();
        long arrayShape = Checksums.extend('[', space);
        Set<Long> elementShapes = new HashSet<>();
        while (isValid && peek() != ']') {
            long elementShape = readValue(IN_ARRAY, depth + 1);
            elementShapes.add(elementShape);
            if (peek() != ']') {
                expect(',');
            }
        }
        position++; // the closing bracket
        for (long elementShape : elementShapes) {
            arrayShape += elementShape;
        }
        return arrayShape;
    }

    private long readScalar(long path) {
        int start = position;
        int first = peek();
        long content;
        if (first == '"') {
            content = readString();
        } else {
            content = readWord();
        }
        int type =
                switch (first) {
                    case '"' -> STRING_TYPE;
                    case 'n' -> NULL_TYPE;
                    case 't', 'f' -> BOOLEAN_TYPE;
                    default -> numberType(start);
                };
        if (fields != null && path != IN_ARRAY && fields.size() < MAX_FIELDS) {
            fields.put(Checksums.extend(path, type), content);
        }
        return Checksums.extend(type, 0);
    }

    /** Tells integers, decimals and exponents apart, because they can encode the same number. */
    private int numberType(int start) {
        int type = INTEGER_TYPE;
        for (int i = start; i < position; i++) {
            if (json[i] == '.' || json[i] == 'e' || json[i] == 'E') {
                type = json[i];
            } else {
                isValid &= json[i] == '-' || json[i] == '+' || (json[i] >= '0' && json[i] <= '9');
            }
        }
        return type;
    }

    /** Reads a number, {@code true}, {@code false} or {@code null}, and returns a checksum of its text. */
    private long readWord() {
        int start = position;
        long checksum = 1;
        while (peek() > ' ' && peek() != ',' && peek() != '}' && peek() != ']') {
            int unit = next();
            checksum = Checksums.extend(checksum, unit);
        }
        isValid &= position > start;
        return checksum;
    }

    /** Reads a quoted string, and returns a checksum of its text. */
    private long readString() {
        expect('"');
        long checksum = 1;
        while (peek() >= 0 && peek() != '"') {
            int unit = next();
            if (unit == '\\') {
                unit = -next(); // negated, so that an escaped character differs from the plain one
            }
            checksum = Checksums.extend(checksum, unit);
        }
        expect('"');
        return checksum;
    }

    /** Returns how much of the skipped white space is part of the shape. */
    private int skipSpace() {
        int start = position;
        while (peek() == ' ' || peek() == '\n' || peek() == '\r' || peek() == '\t') {
            position++;
        }
        return isLiteral ? position - start : 0;
    }

    private void expect(char expected) {
        int found = next();
        isValid &= found == expected;
    }

    private int next() {
        int unit = peek();
        position++;
        return unit;
    }

    /** Returns -1 at the end. */
    private int peek() {
        return position < json.length ? Byte.toUnsignedInt(json[position]) : -1;
    }
}
