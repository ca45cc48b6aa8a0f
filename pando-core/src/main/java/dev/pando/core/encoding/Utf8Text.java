package dev.pando.core.encoding;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes the text that users supply, such as configuration, policy, token and migration files. */
public final class Utf8Text {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private Utf8Text() {}

    /**
     * Returns the text without a leading byte order mark. Line endings are kept.
     *
     * @param subject starts the error message, as in "the file a.conf"
     * @throws IllegalArgumentException if the bytes are not UTF-8 text; the message quotes none of them
     */
    public static String decode(byte[] bytes, String subject) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(subject + " is not UTF-8 text. Save it as UTF-8.", e);
        }
        if (text.contains("\0")) { // valid in UTF-8, but no editor writes it
            throw new IllegalArgumentException(subject
                    + " is not UTF-8 text: it has zero bytes, like UTF-16 or a corrupt file. Save it as UTF-8.");
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
