package dev.pando.service.declarations;

import dev.pando.Codec;
import dev.pando.service.values.Fingerprint;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a query, encoded as soon as its handler has returned. Later commands therefore cannot change it, even
 * if the handler has returned a part of the state. Immutable.
 */
public final class EncodedOutcome {
    private final byte[] json;

    /** Transient, so that the testkit does not compare it. */
    private final transient Codec<ServiceOutcome> outcomes;

    public EncodedOutcome(byte[] json, Codec<ServiceOutcome> outcomes) {
        this.json = json;
        this.outcomes = outcomes;
    }

    public static Codec<EncodedOutcome> codec(Codec<ServiceOutcome> outcomes) {
        return new Codec<>() {
            @Override
            public byte[] encode(EncodedOutcome outcome) {
                return outcome.json;
            }

            @Override
            public EncodedOutcome decode(byte[] bytes) {
                return new EncodedOutcome(bytes, outcomes);
            }
        };
    }

    public byte[] json() {
        return json;
    }

    public ServiceOutcome decode() {
        return outcomes.decode(json);
    }

    public long checksum() {
        return Fingerprint.ofBytes(json);
    }

    /** Equal maps and sets may be encoded in different orders, so different bytes are decoded. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EncodedOutcome encoded
                && (Arrays.equals(json, encoded.json) || decode().equals(encoded.decode()));
    }

    @Override
    public int hashCode() {
        return decode().hashCode();
    }

    @Override
    public String toString() {
        return decode().toString();
    }
}
