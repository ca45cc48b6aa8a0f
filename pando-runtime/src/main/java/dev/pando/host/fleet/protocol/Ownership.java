package dev.pando.host.fleet.protocol;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import java.util.List;

/**
 * What one host's metadata records about a group name. After a recovery, a host with outdated metadata may still offer
 * a cluster that has been replaced. Hosts therefore add this record to each lookup's response, so that a client can
 * tell which host knows more.
 *
 * @param fleet the id of the host's fleet, and its predecessors: the fleets that it has absorbed or was rebuilt from
 * @param index the index of that metadata
 * @param superseded the clusters that have lost the name
 * @param problem why the group or this host's replica does not serve, if the host knows; otherwise empty
 */
public record Ownership(Lineage fleet, long index, List<ClusterId> superseded, String problem) {
    /** What is assumed of a standalone host. */
    public static final Ownership NONE = new Ownership(Metadata.EMPTY.lineage(), 0, List.of(), "");

    /** Returns whether this record is known to be later than another. Those of unrelated fleets have no order. */
    public boolean isNewerThan(Ownership other) {
        if (fleet.id().equals(other.fleet.id())) {
            return index > other.index;
        }
        return fleet.predecessors().contains(other.fleet.id());
    }
}
