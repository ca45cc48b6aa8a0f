package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.service.keys.RequestKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The encoding that commands and queries share: a form byte, the length of the declared name in one byte, that name,
 * a header whose size the form determines, and the request as JSON.
 */
public final class Frame {
    /** A command or query without a header. */
    public static final byte PLAIN = 1;

    /** A command whose header is a {@code RequestKey}. */
    public static final byte KEYED = 2;

    /** A query whose header is the checksum of the outcome that its caller already has. */
    public static final byte CHANGED = 3;

    /** A {@link BuiltIn} query or command, which has no header. An effect has the form 4. */
    public static final byte BUILT_IN = 5;

    /** A command of the JDBC driver, which has no header, and its own encoding instead of JSON. */
    public static final byte BINARY = 6;

    /** Starts the error for an unknown form, in every release. */
    static final String MALFORMED = "The bytes are not a request of a service.";

    private Frame() {}

    public static byte[] encode(byte form, String name, byte[] header, byte[] json) {
        byte[] nameBytes = name.getBytes(US_ASCII);
        return ByteBuffer.allocate(2 + nameBytes.length + header.length + json.length)
                .put(form)
                .put((byte) nameBytes.length)
                .put(nameBytes)
                .put(header)
                .put(json)
                .array();
    }

    public static byte[] encode(byte form, String name, byte[] json) {
        return encode(form, name, new byte[0], json);
    }

    public static byte[] encode(BuiltIn query) {
        return encode(BUILT_IN, query.name(), ExactJson.bytes(query.arguments()));
    }

    public static boolean isBuiltIn(byte[] frame) {
        return frame.length > 0 && frame[0] == BUILT_IN;
    }

    /** Returns whether the buffer's next byte is the form {@link #BINARY}. */
    public static boolean isBinary(ByteBuffer bytes) {
        return bytes.hasRemaining() && bytes.get(bytes.position()) == BINARY;
    }

    /** Decodes a frame that {@linkplain #isBuiltIn is built in}. */
    public static BuiltIn builtInOf(byte[] frame) {
        ByteBuffer bytes = ByteBuffer.wrap(frame).position(1);
        String name = readName(bytes);
        return new BuiltIn(name, ExactJson.parse(readJson(bytes)));
    }

    /** Reads the form, which must be {@link #PLAIN} or the given one, and returns whether a header follows the name. */
    public static boolean readForm(ByteBuffer bytes, byte withHeader) {
        byte form = bytes.get();
        if (form != PLAIN && form != withHeader) {
            throw malformed();
        }
        return form == withHeader;
    }

    public static String readName(ByteBuffer bytes) {
        byte[] name = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(name);
        return new String(name, US_ASCII);
    }

    public static byte[] readJson(ByteBuffer bytes) {
        byte[] json = new byte[bytes.remaining()];
        bytes.get(json);
        return json;
    }

    /** Returns the name in a frame that has one. */
    public static String nameOf(byte[] frame) {
        return readName(ByteBuffer.wrap(frame).position(1));
    }

    /** Returns the request key in a frame; null if the bytes are not a {@link #KEYED} frame. */
    public static @Nullable RequestKey keyOf(byte[] frame) {
        if (frame.length < 2 || frame[0] != KEYED || frame.length < headerOffset(frame) + RequestKey.BYTES) {
            return null;
        }
        return RequestKey.decode(ByteBuffer.wrap(frame).position(headerOffset(frame)));
    }

    public static int headerOffset(byte[] frame) {
        return 2 + Byte.toUnsignedInt(frame[1]);
    }

    public static IllegalArgumentException malformed() {
        return new IllegalArgumentException(MALFORMED + " Call it through Service.of().");
    }
}
