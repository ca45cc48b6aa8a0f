package dev.pando.service.values;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Set;

/**
 * Estimates the heap that JSON takes once it is decoded, without decoding it. {@code "a",} has 4 bytes, and its string
 * takes over 50. The declared type tells what each token can become. Sizes are those of a 64-bit JVM with compressed
 * references. Immutable.
 *
 * @param objectBytes the size of an object, without its values
 * @param propertyBytes the size of a map's entry and key, without their text; 0 if the type has no maps
 * @param elementBytes the size of a place in a collection
 * @param smallNumberBytes the size of an integer with one or two digits, whose box the JVM may share
 */
public record DecodedSize(int objectBytes, int propertyBytes, int elementBytes, int numberBytes, int smallNumberBytes) {
    private static final int HEADER_BYTES = 16;
    private static final int FIELD_BYTES = 4;
    private static final int STRING_BYTES = 46;
    private static final int LIST_BYTES = 24;
    private static final int LIST_ELEMENT_BYTES = 6;
    private static final int MAP_BYTES = 80;
    private static final int ENTRY_BYTES = 48;
    private static final int DECIMAL_BYTES = 40;

    /** The first array of a list or a map that is not empty. */
    private static final int FIRST_ARRAY_BYTES = 64;

    /** Decoding a small number into one of these allocates no box: the JVM caches it, or the type is not numeric. */
    private static final Set<Class<?>> NOT_ALLOCATED =
            Set.of(String.class, Boolean.class, Byte.class, Short.class, Integer.class, Long.class);

    /** For JSON of any shape, such as a tree. */
    public static final DecodedSize OF_TREE = new DecodedSize(
            MAP_BYTES, ENTRY_BYTES + STRING_BYTES, HEADER_BYTES + LIST_ELEMENT_BYTES, DECIMAL_BYTES, DECIMAL_BYTES);

    static DecodedSize of(JavaType type) {
        Set<Class<?>> parts = Types.partsWithFieldsOf(type);
        boolean isOpen = parts.stream().anyMatch(Types::isOpen) || has(parts, JsonNode.class);
        boolean hasMaps = isOpen || has(parts, Map.class);
        boolean hasDecimals = has(parts, BigDecimal.class) || has(parts, BigInteger.class) || isOpen;
        int mostFields = parts.stream()
                .filter(part -> !Types.isOfJdk(part) && !part.isEnum())
                .mapToInt(part -> part.getDeclaredFields().length)
                .max()
                .orElse(0);
        int numberBytes = hasDecimals ? DECIMAL_BYTES : HEADER_BYTES;
        boolean allocatesEveryNumber = isOpen || hasDecimals || parts.stream().anyMatch(DecodedSize::isAlwaysAllocated);
        boolean hasBoxes = allocatesEveryNumber || has(parts, Number.class);
        return new DecodedSize(
                Math.max(hasMaps ? MAP_BYTES : 0, HEADER_BYTES + FIELD_BYTES * mostFields),
                hasMaps ? OF_TREE.propertyBytes : 0,
                has(parts, Set.class) ? ENTRY_BYTES : isOpen ? OF_TREE.elementBytes : LIST_ELEMENT_BYTES,
                hasBoxes ? numberBytes : FIELD_BYTES,
                allocatesEveryNumber ? numberBytes : FIELD_BYTES);
    }

    /** Returns whether a class of the JDK may become a new object for any number, as a Double or an Instant does. */
    private static boolean isAlwaysAllocated(Class<?> type) {
        return Types.isScalar(type) && Types.isOfJdk(type) && !type.isPrimitive() && !NOT_ALLOCATED.contains(type);
    }

    private static boolean has(Set<Class<?>> parts, Class<?> kind) {
        return parts.stream().anyMatch(kind::isAssignableFrom);
    }

    /** Accepts any bytes, even if they are not JSON. */
    public long bytesOf(byte[] json) {
        long bytes = 0;
        long highestBytes = 0; // malformed text at the end must not cancel what was decoded before it
        long lastStringBytes = 0;
        boolean isInNumber = false;
        int position = 0;
        while (position < json.length) {
            byte character = json[position];
            int next = position + 1;
            boolean isDigit = character >= '0' && character <= '9';
            if (character == '"') {
                next = endOfString(json, next);
                lastStringBytes = bytesOfString(json, position + 1, next - 1);
                bytes += lastStringBytes;
            } else if (character == ':') { // the last string was a name, which only a map keeps and which is no element
                bytes += propertyBytes == 0 ? -lastStringBytes : propertyBytes - STRING_BYTES;
                bytes -= lastStringBytes == 0 ? 0 : elementBytes;
                lastStringBytes = 0;
            } else if (character == ',') {
                highestBytes = Math.max(highestBytes, bytes);
                bytes += elementBytes;
            } else if (character == '{') {
                bytes += objectBytes + (isEmpty(json, next) ? 0 : firstPropertyBytes());
            } else if (character == '[') {
                bytes += LIST_BYTES + (isEmpty(json, next) ? 0 : FIRST_ARRAY_BYTES);
            } else if (isDigit && !isInNumber) {
                bytes += isSmallNumber(json, position) ? smallNumberBytes : numberBytes;
            }
            isInNumber = isDigit || (isInNumber && character == '.');
            position = next;
        }
        return Math.max(highestBytes, bytes);
    }

    private static boolean isSmallNumber(byte[] json, int start) {
        int end = Math.min(json.length, start + 3);
        for (int i = start + 1; i < end; i++) {
            if (json[i] == ',' || json[i] == ']' || json[i] == '}') {
                return true;
            }
        }
        return false;
    }

    /** Returns the extra cost of an object's first property. Later properties are counted at their commas. */
    private int firstPropertyBytes() {
        return elementBytes + (propertyBytes == 0 ? 0 : FIRST_ARRAY_BYTES);
    }

    private static boolean isEmpty(byte[] json, int first) {
        return first == json.length || json[first] == '}' || json[first] == ']';
    }

    /** Returns the position after the closing quote. */
    private static int endOfString(byte[] json, int start) {
        int position = start;
        while (position < json.length && json[position] != '"') {
            position += json[position] == '\\' ? 2 : 1;
        }
        return Math.min(position, json.length) + 1;
    }

    /** One character outside Latin-1 makes all characters of a string take two bytes. */
    private static long bytesOfString(byte[] json, int start, int end) {
        long characters = 0;
        boolean isWide = false;
        for (int i = start; i < end; i++) {
            int unsigned = json[i] & 0xFF;
            boolean isContinuation = (unsigned & 0xC0) == 0x80;
            characters += isContinuation ? 0 : 1;
            isWide |= unsigned > 0xC3 || (unsigned == 'u' && json[i - 1] == '\\');
        }
        return STRING_BYTES + (isWide ? 2 * characters : characters);
    }
}
