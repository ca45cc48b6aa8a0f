package dev.pando.transport.tls;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/** Reads a subject's common name from its DER encoding, in which no other attribute's text can pass for that name. */
final class CommonNames {
    /** The object identifier 2.5.4.3. */
    private static final byte[] COMMON_NAME = {0x55, 0x04, 0x03};

    private static final Map<Integer, Charset> CHARSETS_BY_TAG = Map.of(
            0x0c, StandardCharsets.UTF_8, // UTF8String
            0x13, StandardCharsets.US_ASCII, // PrintableString
            0x14, StandardCharsets.ISO_8859_1, // TeletexString
            0x16, StandardCharsets.US_ASCII, // IA5String
            0x1e, StandardCharsets.UTF_16BE); // BMPString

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
        if (length >= 0x80) {
            int lengthBytes = length - 0x80;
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
