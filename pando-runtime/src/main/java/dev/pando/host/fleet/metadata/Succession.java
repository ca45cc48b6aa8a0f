package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records which clusters a cluster has replaced under its group name. That happens when an operator recovers a group
 * from a surviving replica, or gives the name to another cluster. If a replaced cluster returns later, this record
 * shows that it must not serve. The {@link Ledger} keeps the record until the cluster is deleted.
 *
 * @param predecessors the clusters that this one replaces, oldest first
 * @param lostHosts the hosts that the operator declared lost
 * @param hasServed false for a recovery that never got the name, and therefore has no writes of its own
 */
public record Succession(List<ClusterId> predecessors, List<String> lostHosts, boolean hasServed) {
    /** The record of an ordinary cluster, which has replaced none. */
    public static final Succession NONE = new Succession(List.of(), List.of(), /* hasServed= */ true);

    private static final int MAX_PREDECESSORS = 32;

    /** Returns the record of the cluster once it owns its name. */
    Succession asServed() {
        return replacing(List.of());
    }

    /** Returns the record of the cluster once it has taken the name from others. */
    Succession replacing(List<ClusterId> others) {
        List<ClusterId> all =
                Stream.concat(predecessors.stream(), others.stream()).distinct().toList();
        List<ClusterId> newest = all.subList(Math.max(0, all.size() - MAX_PREDECESSORS), all.size());
        return new Succession(List.copyOf(newest), lostHosts, /* hasServed= */ true);
    }
}
