package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The record of a recovery or an adoption, which is kept for as long as its cluster.
 *
 * @param predecessors the clusters that this one replaces, oldest first
 * @param lostHosts the hosts that the operator declared lost
 * @param hasServed false for a recovery that never got the name, and therefore has no writes of its own
 */
public record Succession(List<ClusterId> predecessors, List<String> lostHosts, boolean hasServed) {
    public static final Succession NONE = new Succession(List.of(), List.of(), true);

    private static final int MAX_PREDECESSORS = 32;

    /** Returns the record of the cluster once it has taken the name from others. */
    Succession replacing(List<ClusterId> others) {
        List<ClusterId> all =
                Stream.concat(predecessors.stream(), others.stream()).distinct().toList();
        List<ClusterId> newest = all.subList(Math.max(0, all.size() - MAX_PREDECESSORS), all.size());
        return new Succession(List.copyOf(newest), lostHosts, true);
    }
}
