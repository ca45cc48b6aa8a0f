package dev.pando.internal;

import dev.pando.InvalidDataException;
import dev.pando.NotDoneException;

/**
 * Tells apart failures that share one public exception class. Pando attaches an instance as the exception's cause, so
 * that its own code can check the {@link Kind} instead of the message. It has no stack trace, and is never sent to
 * another process.
 */
public final class FailureCause extends Exception {
    private static final long serialVersionUID = 1L;

    public enum Kind {
        MEMBER_REMOVED,
        /** After a recovery, the member's cluster has given way to another one. */
        DISPLACED,
        /** The data directory is an earlier copy, or that of another cluster. */
        UNUSABLE_DATA,
        /** Another process has run as the same member, from another copy of the data directory. */
        DUPLICATE,
        /** The member's committed entries contradict those of the other members. */
        SECOND_HISTORY,
        /** The given addresses lead to more than one cluster. */
        SEVERAL_CLUSTERS,
        /** A client and its servers do not accept each other's certificates. */
        CERTIFICATE_REJECTED,
        /** The member has lost its term, its vote and the end of its log, so it cannot be repaired. */
        VOTE_AND_LOG_END_LOST,
        /** A client's session ended after an attempt that got no response, and that may have been committed. */
        UNANSWERED_ATTEMPT,
        /** A new member was not admitted to the cluster in time. */
        JOIN_TIMEOUT,
        /** A starting member could not repair its corrupt data from its peers in time. */
        REPAIR_TIMEOUT
    }

    private final Kind kind;

    public FailureCause(Kind kind, String message) {
        super(message, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }

    public static InvalidDataException invalidData(Kind kind, String message) {
        return new InvalidDataException(message, new FailureCause(kind, message));
    }

    public static InvalidDataException unusableData(String message) {
        return invalidData(Kind.UNUSABLE_DATA, message);
    }

    public static NotDoneException certificateRejected(String message) {
        return new NotDoneException(message, new FailureCause(Kind.CERTIFICATE_REJECTED, message));
    }

    public static boolean is(Throwable failure, Kind kind) {
        return failure.getCause() instanceof FailureCause cause && cause.kind == kind;
    }
}
