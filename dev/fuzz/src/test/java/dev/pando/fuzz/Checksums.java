package dev.pando.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Corrects the checksums of mutated bytes, so that fuzzing reaches the code after the checksum check. */
public final class Checksums {
    private Checksums() {}

    /** Returns a copy with a valid CRC32C of all other bytes. Input that is too short for one stays unchanged. */
    public static byte[] corrected(byte[] bytes, int crcAt) {
        return corrected(bytes, crcAt, bytes.length);
    }

    /** Like {@link #corrected(byte[], int)}, but the checksum covers only the first {@code length} bytes. */
    public static byte[] corrected(byte[] bytes, int crcAt, int length) {
        byte[] corrected = bytes.clone();
        int after = crcAt + Integer.BYTES;
        if (length >= after && length <= bytes.length) {
            CRC32C crc = new CRC32C();
            crc.update(corrected, 0, crcAt);
            crc.update(corrected, after, length - after);
            ByteBuffer.wrap(corrected).putInt(crcAt, (int) crc.getValue());
        }
        return corrected;
    }

    /** Returns a copy with the value written at the offset, if it fits. */
    public static byte[] with(byte[] bytes, int at, int value) {
        byte[] copy = Arrays.copyOf(bytes, bytes.length);
        if (copy.length >= at + Integer.BYTES) {
            ByteBuffer.wrap(copy).putInt(at, value);
        }
        return copy;
    }
}
