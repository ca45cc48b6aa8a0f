package dev.pando.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Makes mutated bytes pass their checksum, so that what reads the fields behind it is fuzzed, too. */
public final class Checksums {
    private Checksums() {}

    /** A copy that carries the right CRC32C over everything but itself. Bytes that have no room for one stay as they are. */
    public static byte[] mended(byte[] bytes, int crcAt) {
        return mended(bytes, crcAt, bytes.length);
    }

    /** As {@link #mended(byte[], int)}, where the checksum covers no more than the first bytes. */
    public static byte[] mended(byte[] bytes, int crcAt, int length) {
        byte[] mended = bytes.clone();
        int after = crcAt + Integer.BYTES;
        if (length >= after && length <= bytes.length) {
            CRC32C crc = new CRC32C();
            crc.update(mended, 0, crcAt);
            crc.update(mended, after, length - after);
            ByteBuffer.wrap(mended).putInt(crcAt, (int) crc.getValue());
        }
        return mended;
    }

    /** A copy whose number at a place is the one that is asked for, if there is room for it. */
    public static byte[] with(byte[] bytes, int at, int value) {
        byte[] copy = Arrays.copyOf(bytes, bytes.length);
        if (copy.length >= at + Integer.BYTES) {
            ByteBuffer.wrap(copy).putInt(at, value);
        }
        return copy;
    }
}
