package dev.pando.transport.tls;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes the text files that users supply, such as PEM and token files, as editors and Windows tools save them. */
public final class TextFiles {
    /** The number of leading bytes that determine the encoding. */
    private static final int SAMPLE_BYTES = 64;

    private static final String BYTE_ORDER_MARK = "\ufeff";

    private TextFiles() {}

    /**
     * Decodes UTF-8 or UTF-16, with or without a byte order mark, and removes the mark. Line endings are kept, and
     * malformed bytes become U+FFFD.
     */
    public static String decode(byte[] bytes) {
        return withoutByteOrderMark(new String(bytes, charsetOf(bytes)));
    }

    /**
     * Returns UTF-8, UTF-16LE or UTF-16BE, judging by the first bytes of a text. Without a byte order mark, UTF-16 is
     * recognized by the zero bytes of its ASCII characters. Two bytes are enough if the text starts with one of them.
     */
    public static Charset charsetOf(byte[] start) {
        if (start.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = Byte.toUnsignedInt(start[0]);
        int second = Byte.toUnsignedInt(start[1]);
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0)) {
            return StandardCharsets.UTF_16BE;
        }
        int oddZerosMinusEven = 0;
        for (int i = 0; i < Math.min(start.length, SAMPLE_BYTES); i++) {
            if (start[i] == 0) {
                oddZerosMinusEven += i % 2 == 1 ? 1 : -1;
            }
        }
        if (Math.abs(oddZerosMinusEven) < 2) { // UTF-8 may end with a NUL, or be padded with them
            return StandardCharsets.UTF_8;
        }
        return oddZerosMinusEven > 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
    }

    /** Removes a leading byte order mark, if there is one. */
    public static String withoutByteOrderMark(String text) {
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
