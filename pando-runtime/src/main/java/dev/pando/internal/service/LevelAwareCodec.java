package dev.pando.internal.service;

import dev.pando.Codec;
import java.nio.ByteBuffer;

/** A codec that decodes a command as the oldest release at a protocol level does, so that all members agree on it. */
public interface LevelAwareCodec<T> extends Codec<T> {
    T decode(ByteBuffer bytes, int protocolLevel);

    /**
     * Checks a command that is not in the log yet. Unlike decoding, this check may become stricter in a new release.
     *
     * @param protocolLevel the level at which the caller decodes the command next
     * @throws IllegalArgumentException if the command must not be submitted
     */
    default void checkNew(byte[] command, int protocolLevel) {}

    static <T> T decode(Codec<T> codec, ByteBuffer bytes, int protocolLevel) {
        return codec instanceof LevelAwareCodec<T> aware ? aware.decode(bytes, protocolLevel) : codec.decode(bytes);
    }
}
