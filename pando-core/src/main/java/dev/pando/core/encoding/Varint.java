package dev.pando.core.encoding;

import java.nio.ByteBuffer;

/**
 * Encodes unsigned 64-bit numbers as LEB128: 7 bits per byte, lowest first. A byte's high bit is set if another byte
 * follows. Stored formats depend on this encoding.
 */
public final class Varint {
    public static final int MAX_BYTES = 10;

    private static final int BITS = 7;
    private static final int MORE = 1 << BITS;

    private Varint() {}

    public static int bytes(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + BITS - 1) / BITS;
    }

    public static void put(ByteBuffer out, long value) {
        long rest = value;
        while (rest >>> BITS != 0) {
            out.put((byte) (rest | MORE));
            rest >>>= BITS;
        }
        out.put((byte) rest);
    }

    /** Reads a number, which ends after {@link #MAX_BYTES} at the latest. */
    public static long get(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += BITS) {
            byte next = in.get();
            value |= (long) (next & (MORE - 1)) << shift;
            if ((next & MORE) == 0) {
                break;
            }
        }
        return value;
    }

    /** Reads a number that {@link #put} has written into an array. It takes {@link #bytes} of that array. */
    public static long get(byte[] bytes, int position) {
        byte first = bytes[position];
        boolean isOneByte = (first & MORE) == 0;
        return isOneByte ? first : get(ByteBuffer.wrap(bytes).position(position));
    }
}
