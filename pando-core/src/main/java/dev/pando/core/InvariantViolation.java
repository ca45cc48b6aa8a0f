package dev.pando.core;

/**
 * Thrown when a Raft invariant is broken, because of a bug in this member or a peer, or bad data from storage. The
 * message describes the state. The member must stop, and its state must not be used again.
 */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InvariantViolation(String message) {
        super(message);
    }

    public InvariantViolation(String message, Throwable cause) {
        super(message, cause);
    }
}
