package dev.pando.internal;

/** A cause that tells apart failures of one public exception class. It is never sent to another process. */
public final class FailureCause extends Exception {
    private static final long serialVersionUID = 1L;

    public enum Kind {
        MEMBER_REMOVED,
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

    public static boolean is(Throwable failure, Kind kind) {
        return failure.getCause() instanceof FailureCause cause && cause.kind == kind;
    }
}
