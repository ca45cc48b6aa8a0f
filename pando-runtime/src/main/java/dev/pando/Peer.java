package dev.pando;

import dev.pando.core.membership.MemberId;

/**
 * A member's id and advertised address.
 *
 * @param id the member's id, which lasts as long as its data
 * @param address the address at which other members reach it, as {@code host:port}; {@code unknown-ID.invalid:0} if
 *     another member has taken its address and it has not reported a new one
 * @param isWitness whether the member is a {@linkplain RaftOptions#witness witness}
 * @apiNote Application API.
 */
public record Peer(MemberId id, String address, boolean isWitness) {

    /** Creates a full member. */
    public Peer(MemberId id, String address) {
        this(id, address, false);
    }
    /** Returns the abbreviated id and the address. */
    @Override
    public String toString() {
        return id.brief() + " (" + address + ")";
    }
}
