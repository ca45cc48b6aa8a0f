package dev.pando.internal.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Fast 64-bit checksums that allocate nothing. Members compare them, so changing a value needs a new protocol level.
 * They detect accidents and are not cryptographic. Thread-safe.
 */
public final class Checksums {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** 2^64 divided by the golden ratio. It is odd, so multiplying by it loses no information. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private Checksums() {}

    public static long of(byte[] bytes) {
        long checksum = bytes.length * MULTIPLIER;
        int position = 0;
        for (; position <= bytes.length - Long.BYTES; position += Long.BYTES) {
            checksum = extend(checksum, (long) LONGS.get(bytes, position));
        }
        long rest = 0;
        for (; position < bytes.length; position++) {
            rest = rest << Byte.SIZE | (bytes[position] & 0xff);
        }
        return extend(checksum, rest);
    }

    /** Adds a value to a checksum. The result depends on the order of the values. */
    public static long extend(long checksum, long value) {
        long product = (checksum ^ value) * MULTIPLIER;
        product = (product ^ product >>> 32) * MULTIPLIER;
        return product ^ product >>> 29;
    }
}
