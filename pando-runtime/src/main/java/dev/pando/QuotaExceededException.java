package dev.pando;

import dev.pando.internal.format.RejectionMarks;

/**
 * A command was rejected because it would grow a state machine's state beyond its quota. Nothing has changed. Delete
 * data or raise the quota, then retry.
 *
 * @apiNote Application API.
 */
public final class QuotaExceededException extends CommandRejectedException {
    private static final long serialVersionUID = 1L;

    /** @param reason the sizes involved, and the remedy; must be the same on every member */
    public QuotaExceededException(String reason) {
        super(RejectionMarks.QUOTA + reason);
    }
}
