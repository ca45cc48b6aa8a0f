package dev.pando.host.fleet.protocol;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import java.util.List;

/**
 * What one host's metadata, which may be outdated, records about a name.
 *
 * @param index the index of that metadata
 * @param superseded the clusters that have lost the name
 * @param problem why the group or this host's replica does not serve, if the host knows; otherwise empty
 */
public record Ownership(Lineage fleet, long index, List<ClusterId> superseded, String problem) {
    /** What is assumed of a standalone or older host. */
    public static final Ownership NONE = new Ownership(Metadata.EMPTY.lineage(), 0, List.of(), "");

    /** Returns whether this record is known to be later than another. Those of unrelated fleets have no order. */
    public boolean isNewerThan(Ownership other) {
        return fleet.id().equals(other.fleet.id())
                ? index > other.index
                : fleet.predecessors().contains(other.fleet.id());
    }
}
