package dev.pando.http.access;

import dev.pando.AccessRole;
import dev.pando.transport.Principal;
import java.util.Locale;

/** What one of the two unnamed tokens may do, on all groups and with any policy. */
public enum Access {
    READ(AccessRole.READ),
    FULL(AccessRole.ADMIN);

    /** The response header that reports the request's access. */
    public static final String HEADER = "Pando-Access";

    private final String headerValue = name().toLowerCase(Locale.ROOT);

    private final AccessRole role;

    Access(AccessRole role) {
        this.role = role;
    }

    boolean includes(AccessRole needed) {
        return role.includes(needed);
    }

    /** Returns the token's name in the audit log. No policy can spell it. */
    Principal principal() {
        return Principal.of("token-file:" + role);
    }

    public String headerValue() {
        return headerValue;
    }
}
