package dev.pando.service;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.service.keys.RequestKey;
import java.nio.ByteBuffer;

/**
 * The encoding that commands and queries share: a form byte, the length of the declared name in one byte, that name,
 * a header whose size the form determines, and the request as JSON.
 */
final class Frames {
    /** A command or query without a header. */
    static final byte PLAIN = 1;

    /** A command whose header is a {@link RequestKey}. */
    static final byte KEYED = 2;

    /** A query whose header is the checksum of the outcome that its caller already has. */
    static final byte CHANGED = 3;

    static final byte[] NO_HEADER = {};

    private Frames() {}

    static byte[] encode(byte form, RequestType type, byte[] header, Object request) {
        byte[] name = type.name().getBytes(US_ASCII);
        byte[] json = type.body().encode(request);
        return ByteBuffer.allocate(2 + name.length + header.length + json.length)
                .put(form)
                .put((byte) name.length)
                .put(name)
                .put(header)
                .put(json)
                .array();
    }

    /** Reads the form, which must be {@link #PLAIN} or the given one, and returns whether a header follows the name. */
    static boolean readForm(ByteBuffer bytes, byte withHeader) {
        byte form = bytes.get();
        if (form != PLAIN && form != withHeader) {
            throw malformed();
        }
        return form == withHeader;
    }

    static String readName(ByteBuffer bytes) {
        byte[] name = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(name);
        return new String(name, US_ASCII);
    }

    static int headerOffset(byte[] frame) {
        return 2 + Byte.toUnsignedInt(frame[1]);
    }

    static IllegalArgumentException malformed() {
        return new IllegalArgumentException("The bytes are not a request of a service. Call it through Service.of().");
    }
}
