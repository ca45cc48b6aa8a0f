package dev.pando.fleet.protocol;

/** The cause of a failed call to which the host did not respond. A failure that a host reports never has this cause. */
public final class NoResponseException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isIncompatible;

    /** @param isIncompatible whether a host runs at the address, but has rejected the caller's id or options */
    public NoResponseException(String reason, boolean isIncompatible) {
        super(reason, null, false, false);
        this.isIncompatible = isIncompatible;
    }

    public boolean isIncompatible() {
        return isIncompatible;
    }
}
