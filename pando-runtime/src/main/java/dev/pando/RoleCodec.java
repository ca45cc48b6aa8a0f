package dev.pando;

import dev.pando.internal.argument.ForwardingCodec;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;

/**
 * A codec that lets the application choose the role that a request needs. Implements {@link Codec#withRequiredRole}.
 *
 * @param roleOf receives the decoded request and the role that the wrapped codec requires, and returns the role to use
 */
record RoleCodec<T>(Codec<T> codec, BiFunction<? super T, AccessRole, AccessRole> roleOf)
        implements ForwardingCodec<T> {
    /** Returns whether a codec is of this type, possibly inside {@link VersionedCodec}s. */
    static boolean isUsedBy(Codec<?> codec) {
        if (codec instanceof VersionedCodec<?> versioned) {
            return isUsedBy(versioned.codec());
        }
        return codec instanceof RoleCodec;
    }

    @Override
    public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        T request = codec.decode(ByteBuffer.wrap(encoded).asReadOnlyBuffer());
        return roleOf.apply(request, codec.requiredRole(encoded, usual));
    }
}
