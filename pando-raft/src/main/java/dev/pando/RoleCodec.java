package dev.pando;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;

/** Implements {@link Codec#withRequiredRole}. */
record RoleCodec<T>(Codec<T> codec, BiFunction<? super T, AccessRole, AccessRole> roleOf) implements Codec<T> {
    static boolean isUsedBy(Codec<?> codec) {
        return codec instanceof VersionedCodec<?> versioned ? isUsedBy(versioned.codec()) : codec instanceof RoleCodec;
    }

    @Override
    public int requiredVersion(T command) {
        return codec.requiredVersion(command);
    }

    @Override
    public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        T request = codec.decode(ByteBuffer.wrap(encoded).asReadOnlyBuffer());
        return roleOf.apply(request, codec.requiredRole(encoded, usual));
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
