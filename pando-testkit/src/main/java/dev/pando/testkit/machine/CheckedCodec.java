package dev.pando.testkit.machine;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.evolution.ResultComparison;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Calls an application's codec, and throws a violation if it fails or does not round-trip a value. */
final class CheckedCodec<T> {
    private final Codec<T> codec;
    private final String name;

    /** @param name the subject of messages, such as "The command codec" */
    CheckedCodec(Codec<T> codec, String name) {
        this.codec = codec;
        this.name = name;
    }

    /** Encodes a value, and checks that both {@code decode} methods return it. */
    byte[] encode(T value) {
        byte[] bytes = call("encode", value, () -> codec.encode(value)).clone();
        requireSame(value, call("decode", value, () -> codec.decode(bytes.clone())));
        requireSame(value, call("decode", value, () -> codec.decode(asInLog(bytes))));
        return bytes;
    }

    T decode(byte[] bytes) {
        return call("decode", bytes, () -> codec.decode(asInLog(bytes)));
    }

    /** Returns whether two encodings are of the same value. A codec's bytes may differ between calls. */
    boolean areSame(byte[] one, byte[] other) {
        return Arrays.equals(one, other) || ValueText.areSame(decode(one), decode(other));
    }

    /** Returns whether members would report two encoded results as a divergence. */
    boolean isDivergence(MachineType<?, T> type, byte[] one, byte[] other) {
        return call("checksum", one, () -> ResultComparison.differ(type, one.clone(), type, other.clone()));
    }

    String show(byte[] bytes) {
        return ValueText.show(decode(bytes));
    }

    /** Returns the whole contents of an encoded value, of which {@link #show} may omit the part that differs. */
    String contents(byte[] bytes) {
        return contents(decode(bytes));
    }

    private static String contents(Object value) {
        return Objects.requireNonNullElseGet(ValueText.of(value), value::toString);
    }

    private void requireSame(T value, T decoded) {
        if (!ValueText.areSame(value, decoded)) {
            throw Check.CODEC.violation(name + " does not round-trip: a value is "
                    + ValueText.contrast(contents(value), "before encoding", contents(decoded), "after decoding")
                    + ".");
        }
    }

    private <V> V call(String verb, Object value, Callable<V> code) {
        return Check.CODEC.call(() -> name + ", asked to " + verb + " " + ValueText.show(value) + ",", code);
    }

    /** Returns a buffer like those that a member passes: read-only, and not at position 0. */
    private static ByteBuffer asInLog(byte[] bytes) {
        return ByteBuffer.allocate(1 + bytes.length).put(1, bytes).position(1).asReadOnlyBuffer();
    }
}
