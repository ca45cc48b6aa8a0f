package dev.pando.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A state machine's response to a command: its result, or its reason for rejecting the command.
 *
 * @param value null if the command was rejected
 * @param rejection null if the command succeeded
 */
public record CommandOutcome<R>(@Nullable R value, @Nullable String rejection) {
    private static final byte RESULT = 0;
    private static final byte REJECTED = 1;

    /** The shared encoding of an empty result, which is common. */
    private static final byte[] EMPTY_RESULT = {RESULT};

    /** Encodes the outcome for the cache that answers retries. */
    public byte[] encode(Codec<R> codec) {
        R result = value;
        byte[] content = result == null ? String.valueOf(rejection).getBytes(UTF_8) : codec.encode(result);
        if (content.length == 0 && result != null) {
            return EMPTY_RESULT;
        }
        byte[] encoded = new byte[content.length + 1];
        encoded[0] = result == null ? REJECTED : RESULT;
        System.arraycopy(content, 0, encoded, 1, content.length);
        return encoded;
    }

    /** @throws IllegalArgumentException if the bytes are not an encoded outcome, or the codec rejects them */
    public static <R> CommandOutcome<R> decode(byte[] encoded, Codec<R> codec) {
        if (encoded.length == 0 || (encoded[0] != RESULT && encoded[0] != REJECTED)) {
            throw new IllegalArgumentException(
                    "A command's result could not be decoded: its first byte is missing or unknown.");
        }
        byte[] content = Arrays.copyOfRange(encoded, 1, encoded.length);
        return encoded[0] == RESULT
                ? new CommandOutcome<>(codec.decode(content), null)
                : new CommandOutcome<>(null, new String(content, UTF_8));
    }

    /** @throws CommandRejectedException if the command was rejected */
    public R get() {
        R result = value;
        if (result == null) {
            throw new CommandRejectedException(String.valueOf(rejection));
        }
        return result;
    }
}
