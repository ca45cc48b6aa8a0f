package dev.pando.transport.tls;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/**
 * Reads the common name (CN) of a certificate's subject, by which access control identifies a caller.
 *
 * <p>In the subject's text form, another attribute could contain {@code CN=admin}. This class therefore reads the DER
 * encoding, in which each value is a tag, a length and the content. A subject is a sequence of relative names, each of
 * those is a set of attributes, and an attribute is a type followed by its value.
 */
final class CommonNames {
    /** The object identifier 2.5.4.3. */
    private static final byte[] COMMON_NAME = {0x55, 0x04, 0x03};

    private static final Map<Integer, Charset> CHARSETS_BY_TAG = Map.of(
            0x0c, StandardCharsets.UTF_8, // UTF8String
            0x13, StandardCharsets.US_ASCII, // PrintableString
            0x14, StandardCharsets.ISO_8859_1, // TeletexString
            0x16, StandardCharsets.US_ASCII, // IA5String
            0x1e, StandardCharsets.UTF_16BE); // BMPString

    /** A length byte with this bit gives the number of bytes that follow it and hold the real length. */
    private static final int LONG_FORM = 0x80;

    private record Value(int tag, ByteBuffer content) {}

    private CommonNames() {}

    /**
     * Returns the common name, or an empty text unless the subject has exactly one that is readable. Certificate
     * authorities differ in which of several names they verify, so none of those can be trusted.
     */
    static String of(X500Principal subject) {
        List<Value> found = new ArrayList<>();
        ByteBuffer relativeNames = read(ByteBuffer.wrap(subject.getEncoded())).content();
        while (relativeNames.hasRemaining()) {
            ByteBuffer attributes = read(relativeNames).content();
            while (attributes.hasRemaining()) {
                ByteBuffer attribute = read(attributes).content();
                ByteBuffer type = read(attribute).content();
                if (type.equals(ByteBuffer.wrap(COMMON_NAME))) {
                    found.add(read(attribute));
                }
            }
        }
        return found.size() == 1 ? text(found.get(0)) : "";
    }

    /** Consumes one value. The JDK has produced the encoding, so it is well formed. */
    private static Value read(ByteBuffer in) {
        int tag = Byte.toUnsignedInt(in.get());
        int length = Byte.toUnsignedInt(in.get());
        if (length >= LONG_FORM) {
            int lengthBytes = length - LONG_FORM;
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = (length << 8) | Byte.toUnsignedInt(in.get());
            }
        }
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return new Value(tag, content);
    }

    private static String text(Value value) {
        Charset charset = CHARSETS_BY_TAG.get(value.tag());
        if (charset == null) {
            return "";
        }
        try {
            return charset.newDecoder().decode(value.content()).toString();
        } catch (CharacterCodingException e) {
            return ""; // replacement characters would give different holders the same name
        }
    }
}
