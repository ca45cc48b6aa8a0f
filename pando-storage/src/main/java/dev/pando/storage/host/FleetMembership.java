package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import java.util.List;

/**
 * A host's stored record of the fleet that it has entered. A fleet is a set of hosts that share one replicated record
 * of their groups.
 *
 * @param id {@link ClusterId#UNKNOWN} if the host is standalone
 * @param address the host's address when it was last in contact with the fleet
 * @param contacts the hosts through which to find the fleet
 * @param movedFrom the address that the host had before {@code address}, or empty. If the data directory was copied
 *     and not moved, the original host may still run there
 */
public record FleetMembership(ClusterId id, String address, List<String> contacts, String movedFrom) {
    static final FleetMembership NONE = new FleetMembership(ClusterId.UNKNOWN, "", List.of(), "");

    /** Returns the host's previous address, given the one at which it now runs; empty if it has never moved. */
    public String addressBefore(String present) {
        return address.equals(present) ? movedFrom : address;
    }
}
