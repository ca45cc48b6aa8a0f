package dev.pando.storage.checksum;

import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;

/** Computes a CRC32C over big-endian numbers and byte ranges. Not thread-safe. */
public final class Checksum {
    private final CRC32C crc = new CRC32C();
    private final byte[] number = new byte[Long.BYTES];

    public Checksum add(long value) {
        ByteBuffer.wrap(number).putLong(value);
        crc.update(number);
        return this;
    }

    /** Adds {@code length} bytes from an absolute position, without changing the buffer's position. */
    public Checksum add(ByteBuffer bytes, int position, int length) {
        crc.update(bytes.slice(position, length));
        return this;
    }

    public int value() {
        return (int) crc.getValue();
    }

    /** Returns the checksum of a buffer's bytes between two absolute positions. */
    public static int of(ByteBuffer bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(from, to - from));
        return (int) crc.getValue();
    }

    /** Returns the checksum of a block's first {@code length} bytes, skipping the checksum field at {@code crcAt}. */
    public static int ofBlock(ByteBuffer block, int crcAt, int length) {
        int after = crcAt + Integer.BYTES;
        return new Checksum()
                .add(block, 0, crcAt)
                .add(block, after, length - after)
                .value();
    }

    /**
     * Finds the value of four checksummed bytes that produces a wanted checksum. There is exactly one solution, because
     * a CRC is linear and each of the 32 bits changes it independently.
     *
     * @param checksum computes the checksum of the whole data, given a value for the four bytes
     */
    public static int solve(IntUnaryOperator checksum, int wanted) {
        int ofNone = checksum.applyAsInt(0);
        int[] bits = new int[Integer.SIZE];
        int[] changes = new int[Integer.SIZE]; // indexed by their highest bit
        for (int i = 0; i < Integer.SIZE; i++) {
            int bit = 1 << i;
            int change = checksum.applyAsInt(bit) ^ ofNone;
            int highest = highestBit(change);
            while (changes[highest] != 0) {
                bit ^= bits[highest];
                change ^= changes[highest];
                highest = highestBit(change);
            }
            bits[highest] = bit;
            changes[highest] = change;
        }
        int found = 0;
        int change = wanted ^ ofNone;
        while (change != 0) {
            int highest = highestBit(change);
            found ^= bits[highest];
            change ^= changes[highest];
        }
        return found;
    }

    private static int highestBit(int bits) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(bits);
    }
}
