package dev.pando;

import dev.pando.internal.argument.ForwardingCodec;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;

/** Implements {@link Codec#withRequiredRole}. */
record RoleCodec<T>(Codec<T> codec, BiFunction<? super T, AccessRole, AccessRole> roleOf)
        implements ForwardingCodec<T> {
    static boolean isUsedBy(Codec<?> codec) {
        return codec instanceof VersionedCodec<?> versioned ? isUsedBy(versioned.codec()) : codec instanceof RoleCodec;
    }

    @Override
    public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        T request = codec.decode(ByteBuffer.wrap(encoded).asReadOnlyBuffer());
        return roleOf.apply(request, codec.requiredRole(encoded, usual));
    }
}
