package dev.pando.internal.service;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link Evaluator#applyEffect} if the member cannot reproduce what the leader has computed. The leader's
 * caller already has the result, so the member replaces its state with the checkpoint of a member that agrees.
 */
public final class EffectMismatchException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param message whole sentences that name the difference and its remedy */
    public EffectMismatchException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
