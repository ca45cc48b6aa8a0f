package dev.pando.host.fleet.placement;

import java.util.List;
import java.util.Map;

/**
 * The hosts that the planners can use, by address.
 *
 * @param zones the zone of each host; hosts without an entry share the zone ""
 * @param freeSlots for each host that may hold voters, how many more replicas it can take
 */
public record Topology(Map<String, String> zones, Map<String, Integer> freeSlots) {

    /** Returns the hosts that may hold voters, sorted. */
    List<String> hosts() {
        return freeSlots.keySet().stream().sorted().toList();
    }

    boolean sharesZone(String host, String other) {
        return zones.getOrDefault(host, "").equals(zones.getOrDefault(other, ""));
    }

    /** Counts the voters, given by their hosts, that are in the same zone as a host. */
    int countInZoneOf(String host, List<String> voters) {
        int count = 0;
        for (String voter : voters) {
            if (sharesZone(host, voter)) {
                count++;
            }
        }
        return count;
    }
}
