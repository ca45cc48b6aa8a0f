package dev.pando.storage.snapshot.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Compresses a chunk into the deflate format (RFC 1951), faster but less tightly than the JDK's fastest level. It looks
 * up one candidate for each match, and writes a single block with the fixed Huffman codes of section 3.2.6. Not
 * thread-safe.
 *
 * <p>This class only removes repetition, so it does not shrink random text such as hexadecimal digits.
 */
final class QuickDeflater {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int MAX_MATCH = 258;
    private static final int MAX_DISTANCE = 32_768;
    private static final int HASH_BITS = 12;
    private static final int END_OF_BLOCK = 256;
    private static final int FINAL_BLOCK_WITH_FIXED_CODES = 0b011;

    // The code of each literal and length symbol, in the order in which its bits are written, and its length in bits.
    private static final int[] CODES = new int[288];
    private static final int[] CODE_BITS = new int[288];

    static {
        assignCodes(0, 143, 0b00110000, 8);
        assignCodes(144, 255, 0b110010000, 9);
        assignCodes(256, 279, 0b0000000, 7);
        assignCodes(280, 287, 0b11000000, 8);
    }

    /** For each hash of four bytes, where in the input it was last seen. */
    private final int[] lastSeen = new int[1 << HASH_BITS];

    private final byte[] output;
    private int outputPosition;

    /** The bits of the incomplete byte at {@link #outputPosition}. */
    private long pending;

    private int pendingBits;

    /** How far back the bytes that {@link #findMatch} has found also occur. */
    private int matchDistance;

    /** @param output has at least {@link #outputBytesFor} the size of the input array */
    QuickDeflater(byte[] output) {
        this.output = output;
    }

    /** A byte takes at most nine bits, and the output is written eight bytes at a time. */
    static int outputBytesFor(int inputBytes) {
        return inputBytes + inputBytes / 8 + 2 * Long.BYTES;
    }

    private static void assignCodes(int firstSymbol, int lastSymbol, int firstCode, int bits) {
        for (int symbol = firstSymbol; symbol <= lastSymbol; symbol++) {
            CODES[symbol] = reversed(firstCode + symbol - firstSymbol, bits);
            CODE_BITS[symbol] = bits;
        }
    }

    /** A Huffman code is written from its highest bit, and everything else from its lowest. */
    private static int reversed(int code, int bits) {
        return Integer.reverse(code) >>> (Integer.SIZE - bits);
    }

    /**
     * Compresses a range of the input to the same offset in the output.
     *
     * @return the compressed length, or 0 if it would exceed the limit
     */
    int deflate(byte[] input, int offset, int length, int limit) {
        Arrays.fill(lastSeen, offset);
        outputPosition = offset;
        pending = 0;
        pendingBits = 0;
        writeBits(FINAL_BLOCK_WITH_FIXED_CODES, 3);
        int end = offset + length;
        int position = offset;
        while (position < end) {
            int matchStart = findMatch(input, position, end);
            writeLiterals(input, position, matchStart);
            position = matchStart;
            if (position < end) {
                int matchLength = matchLength(input, position, matchDistance, Math.min(MAX_MATCH, end - position));
                writeLength(matchLength);
                writeDistance(matchDistance);
                position += matchLength;
            }
        }
        writeSymbol(END_OF_BLOCK);
        int written = outputPosition - offset + (pendingBits > 0 ? 1 : 0);
        return written <= limit ? written : 0;
    }

    /** Returns the first position whose next four bytes were seen before, or the end if there is none. */
    private int findMatch(byte[] input, int from, int end) {
        for (int position = from; position <= end - Integer.BYTES; position++) {
            int next = (int) INTS.get(input, position);
            int hash = (next * 0x9E3779B1) >>> (Integer.SIZE - HASH_BITS);
            int candidate = lastSeen[hash];
            lastSeen[hash] = position;
            if ((int) INTS.get(input, candidate) == next
                    && candidate < position
                    && position - candidate <= MAX_DISTANCE) {
                matchDistance = position - candidate;
                return position;
            }
        }
        return end;
    }

    /** Writes up to six literals at once, which with the pending bits fill at most 61 bits. */
    private void writeLiterals(byte[] input, int from, int to) {
        long codes = 0;
        int bits = 0;
        for (int position = from; position < to; position++) {
            int symbol = Byte.toUnsignedInt(input[position]);
            codes |= (long) CODES[symbol] << bits;
            bits += CODE_BITS[symbol];
            if (bits > 5 * 9) {
                writeBits(codes, bits);
                codes = 0;
                bits = 0;
            }
        }
        writeBits(codes, bits);
    }

    private static int matchLength(byte[] input, int position, int distance, int maxLength) {
        int earlier = position - distance;
        int same = Arrays.mismatch(input, position, position + maxLength, input, earlier, earlier + maxLength);
        return same < 0 ? maxLength : same;
    }

    /** Lengths from 3 have four symbols for each number of extra bits, and the longest has its own (section 3.2.5). */
    private void writeLength(int length) {
        if (length == MAX_MATCH) {
            writeSymbol(285);
            return;
        }
        int value = length - 3;
        int extraBits = Math.max(0, highestBit(value) - 2);
        writeSymbol(257 + 4 * extraBits + (value >>> extraBits));
        writeBits(value & ((1 << extraBits) - 1), extraBits);
    }

    /** Distances from 1 have two codes of five bits for each number of extra bits (section 3.2.5). */
    private void writeDistance(int distance) {
        int value = distance - 1;
        int extraBits = Math.max(0, highestBit(value) - 1);
        writeBits(reversed(2 * extraBits + (value >>> extraBits), 5), 5);
        writeBits(value & ((1 << extraBits) - 1), extraBits);
    }

    private static int highestBit(int value) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value);
    }

    private void writeSymbol(int symbol) {
        writeBits(CODES[symbol], CODE_BITS[symbol]);
    }

    private void writeBits(long value, int bits) {
        long all = pending | (value << pendingBits);
        int allBits = pendingBits + bits;
        LONGS.set(output, outputPosition, all);
        outputPosition += allBits >>> 3;
        pendingBits = allBits & 7;
        pending = all >>> (allBits - pendingBits);
    }
}
