package dev.pando.runtime.peer;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;

/**
 * The placeholder that a configuration lists for a member whose address another member has taken. It is unique, every
 * version can decode it, and port 0 keeps every version from looking it up or dialling it.
 */
public final class UnknownAddress {
    private UnknownAddress() {}

    public static Server of(MemberId member) {
        return new Server(member, "unknown-" + member.brief() + ".invalid:0");
    }

    public static boolean isListedFor(Server server) {
        return of(server.id()).equals(server);
    }
}
