package dev.pando.transport;

import java.util.Objects;

/**
 * The authenticated identity of a caller, for access control and the audit log.
 *
 * @param name as an access file spells it: a SPIFFE id, {@code cert:} and a certificate's common name, {@code token:}
 *     and a token's name, or {@code anonymous}
 * @param serial the certificate's serial number in lower-case hexadecimal without leading zeros; empty if there is none
 * @param isMember whether the caller has a member's credential, which has all rights
 * @apiNote Application API.
 */
public record Principal(String name, String serial, boolean isMember) {
    /** A caller that presented no credential. */
    public static final Principal ANONYMOUS = of("anonymous");

    public Principal {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(serial, "serial");
    }

    /** Returns a client that has this name and no serial number. */
    public static Principal of(String name) {
        return new Principal(name, "", false);
    }
}
