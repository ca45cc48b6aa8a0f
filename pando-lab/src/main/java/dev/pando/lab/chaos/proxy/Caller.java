package dev.pando.lab.chaos.proxy;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The initiator of a connection through a {@link FaultProxy}, as identified by its handshake.
 *
 * @param member the member id, or null if the caller sent none: a client, a member that has not joined yet, or a member
 *     probing whether another one is at its address
 */
public record Caller(@Nullable MemberId member) {
    /** Any caller that does not identify itself as a member. */
    public static final Caller CLIENT = new Caller(null);

    /** @param id the full member id, as the member reports it at startup */
    public static Caller member(String id) {
        return new Caller(MemberId.parse(id));
    }

    @Override
    public String toString() {
        return member == null ? "clients" : "member " + member.brief();
    }
}
