package dev.pando.internal.command;

import dev.pando.MachineType;
import org.jspecify.annotations.Nullable;

/**
 * What became of a query that a state machine ran for a client.
 *
 * @param result the encoded result; null if the query returned null or failed
 * @param failure what the caller must throw; null if the query succeeded
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record QueryOutcome(
        byte @Nullable [] result, @Nullable RuntimeException failure) {
    /** The outcome of a query that returned null. */
    public static final QueryOutcome NULL = new QueryOutcome(null, null);

    public static QueryOutcome of(byte[] result) {
        return new QueryOutcome(result, null);
    }

    public static QueryOutcome failed(RuntimeException failure) {
        return new QueryOutcome(null, failure);
    }

    /** Returns the decoded result, which is null if the query returned null, or throws the query's failure. */
    @SuppressWarnings("NullAway") // R is nullable for a state machine whose queries return null
    public <R> R get(MachineType<?, R> type) {
        if (failure != null) {
            throw failure;
        }
        try {
            return result == null ? null : type.results().decode(result);
        } catch (Throwable thrown) {
            throw QueryFailures.forCaller("Decoding the result of a query of state " + type, thrown);
        }
    }
}
