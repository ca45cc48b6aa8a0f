package dev.pando;

import dev.pando.core.membership.MemberId;

/**
 * A member's id and advertised address.
 *
 * @param id the member's id, which lasts as long as its data
 * @param address the address at which other members reach it, as {@code host:port}
 */
public record Peer(MemberId id, String address) {
    /** Returns the abbreviated id and the address. */
    @Override
    public String toString() {
        return id.brief() + " (" + address + ")";
    }
}
