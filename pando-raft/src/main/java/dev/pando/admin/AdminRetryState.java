package dev.pando.admin;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.StaleRosterException;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The retry state of one pending admin operation. Tracks whether the operation may have taken effect, and from that
 * decides whether a failure leads to a retry or to an exception. Confined to one event loop, except for
 * {@link #closed}.
 */
public final class AdminRetryState {
    private final AdminOperation operation;

    /** Whether the latest request is still waiting for a response. */
    private volatile boolean isAwaiting;

    /** Whether an earlier request may take effect although it was never confirmed. */
    private volatile boolean mayHaveBegun;

    /** The latest rejection, for error messages. */
    private @Nullable Refusal lastRejection;

    public AdminRetryState(AdminOperation operation) {
        this.operation = operation;
    }

    /** Returns the packet for an attempt that the caller is about to send. */
    public Packet request(long id) {
        isAwaiting = true;
        return operation.request().apply(id);
    }

    /** Returns whether the latest request is still waiting for a response. */
    public boolean isAwaiting() {
        return isAwaiting;
    }

    /** Records that the latest request could not be sent. */
    public void notSent() {
        isAwaiting = false;
    }

    /**
     * Records a rejection.
     *
     * @param wasSent whether a member may have started the operation; false if there was no known leader to send it to
     * @return the exception for the caller, or null to retry
     */
    public @Nullable RaftException refused(Refusal refusal, boolean wasSent) {
        isAwaiting = false;
        lastRejection = refusal;
        boolean isStale = refusal.code() == Refusal.Code.STALE;
        if (isStale || refusal.code() == Refusal.Code.INVALID) {
            if (mayHaveBegun && !operation.rejectionCoversEarlierAttempts()) {
                return unknown("An earlier attempt got no response, and the retry was rejected: " + refusal.detail());
            }
            String why = operation.failurePrefix() + ": " + refusal.detail();
            return isStale ? new StaleRosterException(why) : new NotDoneException(why);
        }
        mayHaveBegun |= wasSent && refusal.code() == Refusal.Code.NO_LEADER && !operation.rejectionMeansNotStarted();
        return null;
    }

    /**
     * Records that the response was lost or did not report the outcome.
     *
     * @param why the reason, as a full sentence
     * @return the exception for the caller, or null to retry
     */
    public @Nullable RaftException lost(String why) {
        boolean isAsked = isAwaiting;
        isAwaiting = false;
        mayHaveBegun |= isAsked;
        return isAsked && !operation.isRepeatable() ? unknown(why) : null;
    }

    /**
     * Returns the exception for a caller whose timeout has elapsed.
     *
     * @param limit the timeout, as text
     * @param more further details starting with a space, or an empty string
     */
    public RaftException outOfTime(String limit, String more) {
        Refusal last = lastRejection;
        String details = (last == null ? "" : " Last response: " + last.detail()) + more;
        if (isAwaiting || mayHaveBegun) {
            return unknown("The outcome was not reported within " + limit + "." + details);
        }
        return last != null && last.code() == Refusal.Code.BUSY
                ? new NotDoneException(operation.failurePrefix() + " within " + limit + "." + details)
                : new NoLeaderException(
                        operation.failurePrefix() + ": no leader was reached within " + limit + "." + details);
    }

    /**
     * Returns the exception for a caller whose member or client has stopped. May be called by any thread.
     *
     * @param who the subject of a sentence, such as "The member"
     */
    public RaftException closed(String who, @Nullable Throwable cause) {
        Throwable why = cause == null ? new ClosedException(who + " is closed.") : cause;
        return isAwaiting || mayHaveBegun
                ? new OutcomeUnknownException(
                        operation.failurePrefix() + " as far as is known. " + who
                                + " stopped before a response arrived."
                                + " The operation may have taken effect or still may.",
                        why)
                : new ClosedException(operation.failurePrefix() + ", and will not be. " + who + " is closed.", why);
    }

    private OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException(operation.failurePrefix() + " as far as is known. " + why
                + " The operation may have taken effect or still may."
                + " Check the current members and leader before retrying.");
    }
}
