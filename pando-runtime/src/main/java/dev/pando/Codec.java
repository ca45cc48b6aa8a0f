package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.internal.format.Checksums;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/**
 * Converts values to and from bytes. Encoded values are stored in the log and in snapshots, so every later version of
 * the application must be able to decode them. Implementations must be thread-safe.
 *
 * <p>The leader decodes each command on its consensus thread before it appends it, so decoding must be fast and must not
 * block. A member that cannot decode a committed command halts that state machine, so write a new format only once all
 * members can read it.
 *
 * @apiNote Application API.
 */
public interface Codec<T> {

    /**
     * Encodes a value. The bytes may differ between calls, as long as {@link #decode} returns an equal value. A codec
     * for results may then have to override {@link #resultChecksum}.
     */
    byte[] encode(T value);

    /**
     * Decodes a value.
     *
     * @throws IllegalArgumentException if the bytes are not valid output of {@link #encode}
     */
    T decode(byte[] bytes);

    /**
     * Decodes the bytes between a buffer's position and its limit, like {@link #decode(byte[])}. Commands are decoded
     * with this method when they are applied; override it to read the buffer directly and avoid one copy per command.
     *
     * @param bytes a read-only buffer that is valid only until the command has been applied, and is then reused for the
     *     next command. Copy any data that must be kept longer
     */
    default T decode(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return decode(copy);
    }

    /**
     * Returns a checksum of a command's result. Members compare their results to detect {@linkplain
     * MemberEvent.Kind#DIVERGED divergence}. Unless this method is overridden, they compare them as follows:
     *
     * <ul>
     *   <li>{@link #longs} and the text of {@link #strings} must always be equal.
     *   <li>JSON objects and arrays are compared as values. Spelling, order and fields that only one member has do not
     *       count.
     *   <li>Any other bytes must be equal on members that declare the same {@linkplain MachineType#withVersion
     *       version}.
     * </ul>
     *
     * <p>Override this method if equal results can differ in other ways within one release, for example in different
     * JVMs. Return a checksum of what must be equal, or a constant to compare only whether commands were rejected.
     * Members that declare the same version then compare only that checksum. An exception halts the state machine.
     *
     * <p>If a release changes this method, or an encoding other than JSON, raise the state machine's version.
     *
     * <p>In JSON, a field that both members have must have the same type and value, and an array the same length.
     * Pando's JSON codecs also compare the keys of a {@code Map}, but treat those of a JSON tree as fields. Any other
     * codec must write a {@code float} as a {@code double}, unless all members run the same JDK. Where results have
     * different fields, members compare only the first 120 or so that they have seen; a number counts as two or three.
     *
     * <p>While members use different kinds of codec, such as longs and strings, they compare only rejections. But if a
     * result of {@link #strings} or a JSON codec changes its form, as from text to an object, that counts unless the
     * version differs.
     *
     * @param encoded what {@link #encode} returned for the result; must not be modified
     */
    default long resultChecksum(byte[] encoded) {
        return Checksums.of(encoded);
    }

    /**
     * Returns the {@linkplain Status#protocolLevel protocol level} from which all members can decode a command; 1 by
     * default. If the cluster cannot reach that level, submitting the command fails with {@link NotDoneException}.
     * Only state machines that are released with Pando need this.
     */
    default int requiredProtocolLevel(T command) {
        return 1;
    }

    /**
     * Returns the state machine's {@linkplain MachineType#withVersion version} that introduced a command; 0 by default.
     * Until that version is active, submitting the command fails with {@link NotDoneException}.
     *
     * <p>Older code lacks this check, so the command may still enter the log earlier. A state machine that accepts such
     * an entry without reading {@link CommandContext#version} is halted.
     */
    default int requiredVersion(T command) {
        return 0;
    }

    /** Returns a codec for commands that is like this one, but takes {@link #requiredVersion} from a function. */
    default Codec<T> withRequiredVersion(ToIntFunction<? super T> versionOf) {
        return new VersionedCodec<>(this, Objects.requireNonNull(versionOf, "versionOf"));
    }

    /**
     * Returns the role that a remote caller needs for a command, or for a query of the command type. A member calls this
     * method on its consensus thread. An exception denies the request, and a role below {@link AccessRole#READ} counts
     * as that role. The queries of a {@link QueryType} always need {@link AccessRole#READ}.
     *
     * @param encoded the bytes that the caller sent, which may be invalid; must not be modified
     * @param usual the default: {@link AccessRole#WRITE} if the request was submitted as a command, and
     *     {@link AccessRole#READ} if it is a query
     */
    default AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        return usual;
    }

    /**
     * Returns whether a command needs {@link AccessRole#ADMIN} on everything, not only on its state machine; false by
     * default. Return true if the command affects others, as a quota change does. A member calls this method on its
     * consensus thread, and only if {@link #requiredRole} is that role. An exception denies the request.
     *
     * @param encoded the bytes that the caller sent, which may be invalid; must not be modified
     */
    default boolean requiresAdminOfEverything(byte[] encoded) {
        return false;
    }

    /**
     * Names an admin command for the audit log, such as "set quota to 1024 bytes". The member adds the state machine's
     * name. The text should hold no user data. This method is called like {@link #requiresAdminOfEverything}.
     *
     * @param encoded the bytes that the caller sent, which may be invalid; must not be modified
     */
    default String auditAction(byte[] encoded) {
        return "submit admin command";
    }

    /**
     * Returns a codec for commands that is like this one, but takes {@link #requiredRole} from a function of the decoded
     * request and its usual role.
     *
     * <p>That codec has to decode each request. To avoid that, override {@link #requiredRole} instead.
     */
    default Codec<T> withRequiredRole(BiFunction<? super T, AccessRole, AccessRole> roleOf) {
        return new RoleCodec<>(this, Objects.requireNonNull(roleOf, "roleOf"));
    }

    /**
     * Returns whether a command must not wait for other traffic, like the renewal or release of a lease; false by default.
     * An urgent command is admitted when its client or member has reached the limit on pending commands, and is sent
     * before the unsent commands of other threads. It never overtakes a command of its own thread. It fails with
     * {@link OverloadedException} only if thousands of asynchronous urgent commands are pending as well.
     */
    default boolean isUrgent(T command) {
        return false;
    }

    /**
     * Returns a codec that exposes the bytes in the log without copying them, for state machines that read only the
     * parts of a command that they need. A state machine may keep the buffer, but that retains the memory of all
     * entries that arrived with it; a copy does not.
     */
    static Codec<ByteBuffer> buffers() {
        return new Codec<>() {
            @Override
            public byte[] encode(ByteBuffer value) {
                if (value.hasArray() && value.arrayOffset() == 0 && value.remaining() == value.array().length) {
                    return value.array();
                }
                byte[] bytes = new byte[value.remaining()];
                value.duplicate().get(bytes);
                return bytes;
            }

            @Override
            public ByteBuffer decode(byte[] bytes) {
                return ByteBuffer.wrap(bytes);
            }

            @Override
            public ByteBuffer decode(ByteBuffer bytes) {
                return bytes.slice();
            }
        };
    }

    /** Returns a codec that passes byte arrays through unchanged. */
    static Codec<byte[]> bytes() {
        return new Codec<>() {
            @Override
            public byte[] encode(byte[] value) {
                return value;
            }

            @Override
            public byte[] decode(byte[] bytes) {
                return bytes;
            }
        };
    }

    /** Returns a codec for strings, encoded as UTF-8. */
    static Codec<String> strings() {
        return new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return value.getBytes(UTF_8);
            }

            @Override
            public String decode(byte[] bytes) {
                return decode(ByteBuffer.wrap(bytes));
            }

            @Override
            public String decode(ByteBuffer bytes) {
                try {
                    return UTF_8.newDecoder().decode(bytes).toString();
                } catch (CharacterCodingException e) {
                    throw new IllegalArgumentException(
                            "Cannot decode a string: the encoded bytes are not valid UTF-8.", e);
                }
            }
        };
    }

    /** Returns a codec for 64-bit integers. */
    static Codec<Long> longs() {
        return new Codec<>() {
            @Override
            public byte[] encode(Long value) {
                return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            }

            @Override
            public Long decode(byte[] bytes) {
                return decode(ByteBuffer.wrap(bytes));
            }

            @Override
            public Long decode(ByteBuffer bytes) {
                if (bytes.remaining() != Long.BYTES) {
                    throw new IllegalArgumentException(
                            "Expected 8 bytes for a long, but got " + bytes.remaining() + ".");
                }
                return bytes.getLong();
            }
        };
    }
}
