package dev.pando.internal.argument;

import dev.pando.AccessRole;
import dev.pando.Codec;
import java.nio.ByteBuffer;

/** A codec that passes each call to another codec, except for the methods that it overrides. */
public interface ForwardingCodec<T> extends Codec<T> {
    Codec<T> codec();

    /** Returns the codec inside any number of wrappers, which alone decides the encoding. */
    static Codec<?> unwrap(Codec<?> codec) {
        return codec instanceof ForwardingCodec<?> wrapper ? unwrap(wrapper.codec()) : codec;
    }

    @Override
    default int requiredVersion(T command) {
        return codec().requiredVersion(command);
    }

    @Override
    default AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        return codec().requiredRole(encoded, usual);
    }

    @Override
    default boolean requiresAdminOfEverything(byte[] encoded) {
        return codec().requiresAdminOfEverything(encoded);
    }

    @Override
    default String auditAction(byte[] encoded) {
        return codec().auditAction(encoded);
    }

    @Override
    default byte[] encode(T value) {
        return codec().encode(value);
    }

    @Override
    default T decode(byte[] bytes) {
        return codec().decode(bytes);
    }

    @Override
    default T decode(ByteBuffer bytes) {
        return codec().decode(bytes);
    }

    @Override
    default long resultChecksum(byte[] encoded) {
        return codec().resultChecksum(encoded);
    }

    @Override
    default int requiredProtocolLevel(T command) {
        return codec().requiredProtocolLevel(command);
    }

    @Override
    default boolean isUrgent(T command) {
        return codec().isUrgent(command);
    }
}
