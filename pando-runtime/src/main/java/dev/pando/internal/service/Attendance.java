package dev.pando.internal.service;

import java.util.Map;

/**
 * The leader's view of which members are alive at one moment. It is not replicated and may be wrong, so only liveness
 * may depend on it, never safety. Immutable.
 *
 * @param members the presence of each member, including the leader, by its advertised address
 */
public record Attendance(Map<String, Presence> members) {
    public enum Presence {
        /** The member is connected, and has responded within the last election timeout. */
        RESPONSIVE,
        /** The member may be paused, slow or cut off, or its host may have vanished. */
        UNRESPONSIVE,
        /** The member's connections have closed and its address rejects new ones, or no member has the address. */
        GONE
    }

    public Attendance {
        members = Map.copyOf(members);
    }

    public Presence at(String address) {
        return members.getOrDefault(address, Presence.GONE);
    }
}
