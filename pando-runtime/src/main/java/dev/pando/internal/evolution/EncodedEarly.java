package dev.pando.internal.evolution;

import org.jspecify.annotations.Nullable;

/** A result that its state machine may already have encoded, so that {@link ResultFormat} need not do it again. */
public interface EncodedEarly {
    /** Returns what the state machine's own format has returned for this result; null if it was not encoded. */
    @Nullable EncodedResult encoded();
}
