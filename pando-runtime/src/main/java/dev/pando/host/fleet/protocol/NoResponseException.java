package dev.pando.host.fleet.protocol;

import dev.pando.transport.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Marks a call that failed because the host did not respond. The call's own exception does not show that, because a
 * host that responds can report the same exception type. The caller therefore looks for this class as the cause.
 */
public final class NoResponseException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Verdict.@Nullable Code rejection;

    /** @param rejection the code with which the handshake failed, if any */
    public NoResponseException(String reason, Verdict.@Nullable Code rejection) {
        super(reason, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.rejection = rejection;
    }

    /** Returns whether a host runs at the address, but has rejected the caller's id or options. */
    public boolean isIncompatible() {
        return rejection == Verdict.Code.OPTIONS;
    }

    /** Returns whether either side has rejected the other's certificate. */
    public boolean isCertificateRejected() {
        return rejection == Verdict.Code.CERTIFICATE;
    }
}
