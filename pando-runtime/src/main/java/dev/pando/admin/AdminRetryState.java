package dev.pando.admin;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.StaleRosterException;
import dev.pando.internal.Failures;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The retry state of one pending admin operation. Tracks whether the operation may have taken effect, and from that
 * decides whether a failure leads to a retry or to an exception. Confined to one event loop, except for
 * {@link #closedError}.
 */
public final class AdminRetryState {
    private final AdminOperation operation;

    /** Whether the latest request is still waiting for a response. */
    private volatile boolean isAwaitingResponse;

    /** Whether an earlier request may take effect although it was never confirmed. */
    private volatile boolean mayHaveStarted;

    /** The latest rejection, for error messages. */
    private @Nullable Refusal lastRejection;

    public AdminRetryState(AdminOperation operation) {
        this.operation = operation;
    }

    /** Returns the packet for an attempt that the caller is about to send. */
    public Packet nextAttempt(long id) {
        isAwaitingResponse = true;
        return operation.request().apply(id);
    }

    public boolean isAwaitingResponse() {
        return isAwaitingResponse;
    }

    public void onSendFailed() {
        isAwaitingResponse = false;
    }

    /**
     * Records a rejection.
     *
     * @param wasSent whether a member may have started the operation; false if there was no known leader to send it to
     * @return the exception for the caller, or null to retry
     */
    public @Nullable RaftException onRejection(Refusal rejection, boolean wasSent) {
        isAwaitingResponse = false;
        lastRejection = rejection;
        boolean isStale = rejection.code() == Refusal.Code.STALE;
        if (isStale || rejection.code() == Refusal.Code.INVALID) {
            if (mayHaveStarted && !operation.rejectionCoversEarlierAttempts()) {
                return outcomeUnknown(
                        "An earlier attempt got no response, and the retry was rejected: " + rejection.detail());
            }
            String why = operation.failurePrefix() + ": " + rejection.detail();
            return isStale ? new StaleRosterException(why) : new NotDoneException(why);
        }
        mayHaveStarted |=
                wasSent && rejection.code() == Refusal.Code.NO_LEADER && !operation.rejectionMeansNotStarted();
        return null;
    }

    /** Returns the exception for a caller that is denied access. A denial says nothing about an earlier attempt. */
    public RaftException onDenial(Refusal denial) {
        isAwaitingResponse = false;
        return abandonedError(new AccessDeniedException(denial.detail()));
    }

    /**
     * Records that the response was lost or did not report the outcome.
     *
     * @param why the reason, as a full sentence
     * @return the exception for the caller, or null to retry
     */
    public @Nullable RaftException onResponseLost(String why) {
        boolean wasAwaiting = isAwaitingResponse;
        isAwaitingResponse = false;
        mayHaveStarted |= wasAwaiting;
        return wasAwaiting && !operation.isRepeatable() ? outcomeUnknown(why) : null;
    }

    /**
     * Returns the exception for a caller whose timeout has elapsed.
     *
     * @param timeout the timeout, as text
     * @param moreDetails further details starting with a space, or an empty string
     */
    public RaftException timeoutError(String timeout, String moreDetails) {
        Refusal last = lastRejection;
        String details = (last == null ? "" : " Last response: " + last.detail()) + moreDetails;
        if (isAwaitingResponse || mayHaveStarted) {
            return outcomeUnknown("The outcome was not reported within " + timeout + "." + details);
        }
        return last != null && last.code() == Refusal.Code.BUSY
                ? new NotDoneException(operation.failurePrefix() + " within " + timeout + "." + details)
                : new NoLeaderException(
                        operation.failurePrefix() + ": no leader was reached within " + timeout + "." + details);
    }

    /**
     * Returns the exception for a caller whose member or client has stopped. May be called by any thread.
     *
     * @param subject the subject of a sentence, such as "The member"
     */
    public RaftException closedError(String subject, @Nullable Throwable cause) {
        Throwable why = cause == null ? new ClosedException(subject + " is closed.") : cause;
        return isAwaitingResponse || mayHaveStarted
                ? new OutcomeUnknownException(
                        Failures.withStopCause(
                                operation.failurePrefix() + " as far as is known. " + subject
                                        + " stopped before a response arrived."
                                        + " The operation may have taken effect or still may.",
                                why),
                        why)
                : Failures.closed(operation.failurePrefix() + ", and will not be. " + subject + " is closed.", why);
    }

    /** Returns the exception for a caller whose cluster is gone: the given one, unless the outcome is unknown. */
    public RaftException abandonedError(RaftException why) {
        return isAwaitingResponse || mayHaveStarted ? outcomeUnknown(Failures.messageOf(why)) : why;
    }

    private OutcomeUnknownException outcomeUnknown(String why) {
        return new OutcomeUnknownException(operation.failurePrefix() + " as far as is known. " + why
                + " The operation may have taken effect or still may."
                + " Check the current members and leader before retrying.");
    }
}
