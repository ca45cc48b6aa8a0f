package dev.pando.fleet.protocol;

/** The cause of a failed call to which the host did not respond. A failure that a host reports never has this cause. */
public final class NoResponseException extends Exception {
    private static final long serialVersionUID = 1L;

    public NoResponseException(String reason) {
        super(reason, null, false, false);
    }
}
