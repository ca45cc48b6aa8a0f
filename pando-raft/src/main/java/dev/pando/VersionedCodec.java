package dev.pando;

import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;

/** Implements {@link Codec#withRequiredVersion}. */
record VersionedCodec<T>(Codec<T> codec, ToIntFunction<? super T> versionOf) implements Codec<T> {
    @Override
    public int requiredVersion(T command) {
        return versionOf.applyAsInt(command);
    }

    @Override
    public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        return codec.requiredRole(encoded, usual);
    }

    @Override
    public byte[] encode(T value) {
        return codec.encode(value);
    }

    @Override
    public T decode(byte[] bytes) {
        return codec.decode(bytes);
    }

    @Override
    public T decode(ByteBuffer bytes) {
        return codec.decode(bytes);
    }

    @Override
    public long resultChecksum(byte[] encoded) {
        return codec.resultChecksum(encoded);
    }

    @Override
    public int requiredProtocolLevel(T command) {
        return codec.requiredProtocolLevel(command);
    }

    @Override
    public boolean isUrgent(T command) {
        return codec.isUrgent(command);
    }
}
