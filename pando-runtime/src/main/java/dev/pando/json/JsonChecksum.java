package dev.pando.json;

import dev.pando.internal.format.Checksums;

/**
 * A 32-bit checksum of JSON text that ignores the order of properties and array elements, because equal maps and sets
 * iterate in different orders in different JVMs. It also ignores white space, which depends on an item's position and
 * on the operating system. Accepts any bytes and allocates nothing. Thread-safe.
 */
final class JsonChecksum {
    /** Bounds the recursion. Brackets that are nested more deeply count as plain text. */
    private static final int MAX_DEPTH = 1_000;

    private static final long SUM_MASK = 0xffff_ffffL;

    private JsonChecksum() {}

    static long of(byte[] json) {
        return sumOfItems(json, 0, 0) & SUM_MASK;
    }

    /**
     * Adds up the checksums of an object's properties or an array's elements, from after its opening bracket.
     *
     * @return the position of the closing bracket in the upper 32 bits, and the sum in the lower 32 bits
     */
    private static long sumOfItems(byte[] json, int from, int depth) {
        long sum = 0;
        long item = 0;
        boolean isInString = false;
        int position = from;
        for (; position < json.length; position++) {
            byte next = json[position];
            if (isInString && next == '\\' && position + 1 < json.length) {
                item = Checksums.extend(item, -json[++position]);
            } else if (isInString || next == '"') {
                isInString ^= next == '"';
                item = Checksums.extend(item, next);
            } else if (next == ',') {
                sum += item;
                item = 0;
            } else if ((next == '{' || next == '[') && depth < MAX_DEPTH) {
                long nested = sumOfItems(json, position + 1, depth + 1);
                item = Checksums.extend(Checksums.extend(item, next), nested & SUM_MASK);
                position = (int) (nested >>> Integer.SIZE);
            } else if ((next == '}' || next == ']') && depth > 0) {
                break;
            } else if (next != ' ' && next != '\n' && next != '\r' && next != '\t') {
                item = Checksums.extend(item, next);
            }
        }
        return (long) position << Integer.SIZE | ((sum + item) & SUM_MASK);
    }
}
