package dev.pando.internal.evolution;

import dev.pando.internal.format.Checksums;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checksums of the structure of a result that is a JSON object or array, as opposed to its values. Members compare them,
 * so changing one needs a new protocol level. Accepts any bytes. Not thread-safe.
 */
public final class JsonStructure {
    /** The most values that {@link #fieldsOf} returns. */
    public static final int MAX_FIELDS = 32;

    private static final int MAX_DEPTH = 200;
    private static final long LOW_HALF = 0xffff_ffffL;

    /** The path of the values in an array, which are not fields. */
    private static final long IN_ARRAY = 0;

    private final byte[] json;

    /** Whether the result's checksum depends on the order of fields and on white space, so that the shape must too. */
    private final boolean isLiteral;

    private final @Nullable Map<Long, Long> fields;
    private int position;
    private boolean isValid = true;
    private long shape;
    private long topNames;
    private long topEmpties;

    private JsonStructure(byte[] json, ResultFormat.Kind kind, @Nullable Map<Long, Long> fields) {
        this.json = json;
        this.isLiteral = kind == ResultFormat.Kind.BYTES || kind == ResultFormat.Kind.OWN_CHECKSUM;
        this.fields = fields;
    }

    /** Returns null, usually without allocating, unless the result is a JSON object or array. */
    public static @Nullable JsonStructure of(byte[] result, ResultFormat format) {
        if (format.kind() == ResultFormat.Kind.STABLE || result.length < 2 || (result[0] != '{' && result[0] != '[')) {
            return null;
        }
        JsonStructure structure = new JsonStructure(result, format.kind(), null);
        structure.scan(format);
        return structure.isValid ? structure : null;
    }

    /** Returns checksums of the first scalars outside arrays, by a checksum of their path and type. */
    public static Map<Long, Long> fieldsOf(byte[] result, ResultFormat format) {
        Map<Long, Long> fields = new TreeMap<>();
        if (format.kind() != ResultFormat.Kind.OWN_CHECKSUM) { // that checksum may leave out fields that vary
            new JsonStructure(result, format.kind(), fields).scan(format);
        }
        return fields;
    }

    /** The upper half covers the names and types of all fields, and the lower half the names at the top level. */
    public long shape() {
        return (shape << Integer.SIZE) | (topNames & LOW_HALF);
    }

    /** The upper half covers which top-level values are null or an empty array. The lower half is 1, to count results. */
    public long outline() {
        return (topEmpties << Integer.SIZE) | 1;
    }

    private void scan(ResultFormat format) {
        long salt = Checksums.extend(format.kind().code, 0);
        if (format.kind() == ResultFormat.Kind.OWN_CHECKSUM) {
            salt = Checksums.extend(salt, format.id()); // another version may have another checksum
        }
        noteTopLevel(salt);
        shape = Checksums.extend(salt, value(salt, 0));
        isValid &= position == json.length;
    }

    private void noteTopLevel(long name) {
        int start = position;
        skipSpace();
        int first = next();
        skipSpace();
        topNames += Checksums.extend(name, first == '[' ? 1 : 0);
        if (first == 'n' || (first == '[' && peek() == ']')) {
            topEmpties += name;
        }
        position = start;
    }

    /** Reads a value with the white space around it, and returns its shape. */
    private long value(long path, int depth) {
        isValid &= depth <= MAX_DEPTH;
        long space = skipSpace();
        long found =
                switch (peek()) {
                    case '{' -> object(path, depth);
                    case '[' -> array(depth);
                    default -> scalar(path);
                };
        space += skipSpace();
        return Checksums.extend(found, space);
    }

    private long object(long path, int depth) {
        position++;
        long found = Checksums.extend('{', skipSpace());
        while (isValid && peek() != '}') {
            long space = skipSpace();
            long name = string();
            space += skipSpace();
            expect(':');
            if (depth == 0) {
                noteTopLevel(name);
            }
            long child = value(path == IN_ARRAY ? IN_ARRAY : Checksums.extend(path, name), depth + 1);
            long field = Checksums.extend(name + space, child);
            found = isLiteral ? Checksums.extend(found, field) : found + field;
            if (peek() != '}') {
                expect(',');
            }
        }
        position++;
        return found;
    }

    /** Counts each distinct shape of an element once, so that an array's length is a value and not structure. */
    private long array(int depth) {
        position++;
        long found = Checksums.extend('[', skipSpace());
        Set<Long> elements = new HashSet<>();
        while (isValid && peek() != ']') {
            elements.add(value(IN_ARRAY, depth + 1));
            if (peek() != ']') {
                expect(',');
            }
        }
        position++;
        for (long element : elements) {
            found += element;
        }
        return found;
    }

    private long scalar(long path) {
        int start = position;
        int first = peek();
        long content = first == '"' ? string() : word();
        int type =
                switch (first) {
                    case '"', 'n' -> first;
                    case 't', 'f' -> 't';
                    default -> numberType(start);
                };
        if (fields != null && path != IN_ARRAY && fields.size() < MAX_FIELDS) {
            fields.put(Checksums.extend(path, type), content);
        }
        return Checksums.extend(type, 0);
    }

    /** Tells integers, decimals and exponents apart, because they can encode the same number. */
    private int numberType(int start) {
        int type = '0';
        for (int i = start; i < position; i++) {
            if (json[i] == '.' || json[i] == 'e' || json[i] == 'E') {
                type = json[i];
            } else {
                isValid &= json[i] == '-' || json[i] == '+' || (json[i] >= '0' && json[i] <= '9');
            }
        }
        return type;
    }

    private long word() {
        int start = position;
        long checksum = 1;
        while (peek() > ' ' && peek() != ',' && peek() != '}' && peek() != ']') {
            checksum = Checksums.extend(checksum, next());
        }
        isValid &= position > start;
        return checksum;
    }

    private long string() {
        expect('"');
        long checksum = 1;
        while (peek() >= 0 && peek() != '"') {
            int unit = next();
            if (unit == '\\') {
                unit = -next();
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
