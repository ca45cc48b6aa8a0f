package dev.pando.storage.wal.format;

import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;

/** CRC32C over numbers (big-endian) and bytes. For one thread. */
public final class Checksum {
    private final CRC32C crc = new CRC32C();
    private final byte[] number = new byte[Long.BYTES];

    public Checksum add(long value) {
        ByteBuffer.wrap(number).putLong(value);
        crc.update(number);
        return this;
    }

    /** Adds {@code length} bytes from an absolute position on; leaves the buffer as it is. */
    public Checksum add(ByteBuffer bytes, int position, int length) {
        crc.update(bytes.slice(position, length));
        return this;
    }

    public int value() {
        return (int) crc.getValue();
    }

    /**
     * Finds four bytes that a checksum covers by what comes out of it. There are always just one: each of their bits changes the checksum in a
     * way of its own, whatever the others are.
     *
     * @param checksum of all that is covered, with these four bytes in it
     */
    static int solve(IntUnaryOperator checksum, int wanted) {
        int ofNone = checksum.applyAsInt(0);
        int[] bits = new int[Integer.SIZE];
        int[] changes = new int[Integer.SIZE]; // by their highest bit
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
