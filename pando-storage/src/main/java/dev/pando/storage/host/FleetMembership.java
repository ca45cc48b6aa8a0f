package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import java.util.List;

/**
 * The fleet that a host has entered.
 *
 * @param id {@link ClusterId#UNKNOWN} if the host is standalone
 * @param address the host's address when it was last in contact with the fleet
 * @param contacts the hosts through which to find the fleet
 */
public record FleetMembership(ClusterId id, String address, List<String> contacts) {
    static final FleetMembership NONE = new FleetMembership(ClusterId.UNKNOWN, "", List.of());
}
