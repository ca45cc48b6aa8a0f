package dev.pando.testkit.machine;

import dev.pando.CommandRejectedException;
import org.jspecify.annotations.Nullable;

/**
 * What a call of a state machine produced. Both components are null if it returned nothing.
 *
 * @param result the encoded result
 * @param thrown the rejection or other exception
 */
@SuppressWarnings("ArrayRecordComponent") // compared by isSameAs
record CallOutcome(byte @Nullable [] result, @Nullable Throwable thrown) {
    static final CallOutcome NOTHING = new CallOutcome(null, null);

    interface Call<R> {
        @Nullable R call() throws Exception;
    }

    /** Calls a state machine, and encodes its result. */
    static <R> CallOutcome of(Call<R> call, CheckedCodec<R> results) {
        R result;
        try {
            result = call.call();
        } catch (Exception | Error e) {
            Check.rethrowFatal(e);
            return new CallOutcome(null, e);
        }
        return result == null ? NOTHING : new CallOutcome(results.encode(result), null);
    }

    /** Returns the exception that would halt a member if a command caused it, or null. */
    @Nullable Throwable failure() {
        return thrown instanceof CommandRejectedException ? null : thrown;
    }

    /** Compares rejections by message, and other exceptions by class, since their messages are not replicated. */
    boolean isSameAs(CallOutcome other, CheckedCodec<?> results) {
        if (result != null && other.result != null) {
            return results.areSame(result, other.result);
        }
        Throwable failure = failure();
        if (failure != null && other.thrown != null) {
            return failure.getClass() == other.thrown.getClass();
        }
        return text(results).equals(other.text(results));
    }

    String text(CheckedCodec<?> results) {
        if (result != null) {
            return results.contents(result);
        } else if (thrown instanceof CommandRejectedException) {
            return "a rejection (" + thrown.getMessage() + ")";
        }
        return thrown == null ? "null" : "an exception (" + thrown + ")";
    }
}
