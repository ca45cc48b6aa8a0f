package dev.pando.internal.service;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The leader's view of which members are alive at one moment. It is not replicated and may be wrong, so only liveness
 * may depend on it, never safety. Immutable.
 *
 * @param members the presence of each member, including the leader, by its advertised address
 * @param responsiveFullMembers the advertised addresses of the responsive members that are not witnesses, including
 *     the leader. Unlike {@code members}, it never has the old address of a member that has just moved
 */
public record Attendance(Map<String, Presence> members, Set<String> responsiveFullMembers) {
    /**
     * How long a leader sees a member down before it counts as {@link Presence#GONE}. Behind a firewall that rejects
     * connections, the member still runs, and may act on the leader's last response for less than this time.
     */
    public static final long GONE_AFTER_MS = 300;

    public enum Presence {
        /** The member is connected, and has responded within the last election timeout. */
        RESPONSIVE,
        /** The member may be paused, slow or cut off, or its host may have vanished. */
        UNRESPONSIVE,
        /** The member's connections have closed and its address has rejected new ones for a while, or no member has the address. */
        GONE
    }

    public Attendance {
        members = Map.copyOf(members);
        responsiveFullMembers = Set.copyOf(responsiveFullMembers);
    }

    /** Creates the attendance of a cluster without witnesses, in which each member has one address. */
    public Attendance(Map<String, Presence> members) {
        this(members, responsiveAmong(members));
    }

    private static Set<String> responsiveAmong(Map<String, Presence> members) {
        return members.keySet().stream()
                .filter(address -> members.get(address) == Presence.RESPONSIVE)
                .collect(Collectors.toSet());
    }

    public Presence at(String address) {
        return members.getOrDefault(address, Presence.GONE);
    }
}
