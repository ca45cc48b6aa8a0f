package dev.pando;

import dev.pando.internal.argument.ForwardingCodec;
import java.util.function.ToIntFunction;

/**
 * A codec that states which version of the state machine each command needs. Implements
 * {@link Codec#withRequiredVersion}.
 */
record VersionedCodec<T>(Codec<T> codec, ToIntFunction<? super T> versionOf) implements ForwardingCodec<T> {
    @Override
    public int requiredVersion(T command) {
        return versionOf.applyAsInt(command);
    }
}
