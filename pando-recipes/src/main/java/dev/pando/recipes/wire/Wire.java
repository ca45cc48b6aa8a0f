package dev.pando.recipes.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes numbers, strings and byte arrays in the recipes' commands, results and snapshots. */
public final class Wire {
    /** The largest possible payload. */
    private static final int MAX_BYTES = 64 << 20;

    /** The initial buffer size. The buffer grows only as data arrives, whatever length the input claims. */
    private static final int FIRST_BYTES = 64 << 10;

    private static final int LAST_SHIFT = 63;

    private Wire() {}

    /** Writes a varint, seven bits per byte, lowest first: 1 byte for values below 128, 10 for negative ones. */
    public static void writeNumber(DataOutput out, long number) throws IOException {
        long left = number;
        while ((left & ~0x7fL) != 0) {
            out.writeByte((int) ((left & 0x7f) | 0x80));
            left >>>= 7;
        }
        out.writeByte((int) left);
    }

    public static long readNumber(DataInput in) throws IOException {
        long number = 0;
        for (int shift = 0; shift <= LAST_SHIFT; shift += 7) {
            int next = in.readUnsignedByte();
            number |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return number;
            }
        }
        throw new IOException("A number in a recipe's command, result or snapshot is longer than 10 bytes.");
    }

    /** @throws java.nio.charset.CharacterCodingException for an unpaired surrogate, which would not round-trip */
    public static void writeText(DataOutput out, String text) throws IOException {
        if (isAscii(text)) {
            writeNumber(out, text.length());
            out.write(text.getBytes(US_ASCII));
            return;
        }
        ByteBuffer encoded = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        writeNumber(out, encoded.remaining());
        out.write(encoded.array(), encoded.arrayOffset(), encoded.remaining());
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /** @throws java.nio.charset.CharacterCodingException if the bytes are not valid UTF-8 */
    public static String readText(DataInput in) throws IOException {
        byte[] bytes = readBytes(in);
        return isAscii(bytes, 0, bytes.length)
                ? new String(bytes, US_ASCII)
                : UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }

    private static boolean isAscii(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] < 0) {
                return false;
            }
        }
        return true;
    }

    /** Reads a number that is not negative. Returns -1 if the buffer does not start with one. */
    public static long tryReadNumber(ByteBuffer in) {
        long number = 0;
        for (int shift = 0; shift < LAST_SHIFT && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
        return -1;
    }

    /** Skips a byte array, and returns its length; -1 if the buffer does not hold all of it. */
    public static int skipBytes(ByteBuffer in) {
        long length = tryReadNumber(in);
        if (length < 0 || length > in.remaining()) {
            return -1;
        }
        in.position(in.position() + (int) length);
        return (int) length;
    }

    /** Skips a text, and returns its length; -1 if it is not ASCII, or the buffer does not hold all of it. */
    public static int skipAscii(ByteBuffer in) {
        int length = skipBytes(in);
        int end = in.arrayOffset() + in.position();
        return isAscii(in.array(), end - length, end) ? length : -1;
    }

    /** Writes an element of a list. */
    public interface ElementWriter<T> {
        void write(T element, DataOutput out) throws IOException;
    }

    /** Reads an element of a list. */
    public interface ElementReader<T> {
        T read(DataInput in) throws IOException;
    }

    public static <T> void writeList(DataOutput out, List<T> list, ElementWriter<T> writer) throws IOException {
        writeNumber(out, list.size());
        for (T element : list) {
            writer.write(element, out);
        }
    }

    /** The list grows only as data arrives, whatever count the input claims. */
    public static <T> List<T> readList(DataInput in, ElementReader<T> reader) throws IOException {
        List<T> list = new ArrayList<>();
        for (long left = readNumber(in); left != 0; left--) {
            list.add(reader.read(in));
        }
        return list;
    }

    public static void writeBytes(DataOutput out, byte[] bytes) throws IOException {
        writeNumber(out, bytes.length);
        out.write(bytes);
    }

    public static byte[] readBytes(DataInput in) throws IOException {
        long length = readNumber(in);
        if (length < 0 || length > MAX_BYTES) {
            throw new IOException("An encoded string or byte array has the invalid length " + length + ".");
        }
        byte[] bytes = new byte[(int) Math.min(length, FIRST_BYTES)];
        in.readFully(bytes);
        while (bytes.length < length) {
            int known = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * known));
            in.readFully(bytes, known, bytes.length - known);
        }
        return bytes;
    }
}
