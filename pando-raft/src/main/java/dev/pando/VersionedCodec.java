package dev.pando;

import dev.pando.internal.argument.ForwardingCodec;
import java.util.function.ToIntFunction;

/** Implements {@link Codec#withRequiredVersion}. */
record VersionedCodec<T>(Codec<T> codec, ToIntFunction<? super T> versionOf) implements ForwardingCodec<T> {
    @Override
    public int requiredVersion(T command) {
        return versionOf.applyAsInt(command);
    }
}
