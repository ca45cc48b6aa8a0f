package dev.pando.internal;

import dev.pando.InvalidDataException;
import dev.pando.NotDoneException;

/** A cause that tells apart failures of one public exception class. It is never sent to another process. */
public final class FailureCause extends Exception {
    private static final long serialVersionUID = 1L;

    public enum Kind {
        MEMBER_REMOVED,
        /** After a recovery, the member's cluster has given way to another one. */
        DISPLACED,
        /** The data directory is an earlier copy, a second copy, or that of another cluster. */
        UNUSABLE_DATA,
        SEVERAL_CLUSTERS,
        /** A client and its servers do not accept each other's certificates. */
        CERTIFICATE_REJECTED,
        VOTE_AND_LOG_END_LOST,
        UNANSWERED_ATTEMPT,
        JOIN_TIMEOUT,
        REPAIR_TIMEOUT
    }

    private final Kind kind;

    public FailureCause(Kind kind, String message) {
        super(message, null, false, false);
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
