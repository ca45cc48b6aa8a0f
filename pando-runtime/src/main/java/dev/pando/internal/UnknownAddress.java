package dev.pando.internal;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;

/**
 * The placeholder that a configuration lists for a member whose address another member has taken. It is unique, every
 * version can decode it, and port 0 keeps every version from looking it up or dialling it.
 */
public final class UnknownAddress {
    private static final String SUFFIX = ".invalid:0";

    private UnknownAddress() {}

    public static Server of(MemberId member) {
        return new Server(member, "unknown-" + member.brief() + SUFFIX);
    }

    /** Returns whether the address is any member's placeholder. */
    public static boolean is(String address) {
        return address.endsWith(SUFFIX);
    }

    public static boolean isListedFor(Server server) {
        return of(server.id()).address().equals(server.address());
    }
}
