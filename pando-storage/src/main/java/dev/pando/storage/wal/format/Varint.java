package dev.pando.storage.wal.format;

import java.nio.ByteBuffer;

/** Encodes unsigned 64-bit numbers in 1 to 10 bytes: 7 bits per byte, lowest first. A set high bit continues one. */
final class Varint {
    private static final int BITS = 7;
    private static final int MORE = 1 << BITS;

    private Varint() {}

    static int bytes(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + BITS - 1) / BITS;
    }

    static void put(ByteBuffer out, long value) {
        long rest = value;
        while (rest >>> BITS != 0) {
            out.put((byte) (rest | MORE));
            rest >>>= BITS;
        }
        out.put((byte) rest);
    }

    /** Reads a number, which ends after 10 bytes at the latest. */
    static long get(ByteBuffer in) {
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
}
