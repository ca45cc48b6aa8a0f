package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * How a fleet was rebuilt. When a metadata group permanently loses its quorum, an operator builds a new fleet from the
 * surviving hosts. Hosts of the old fleet, the <em>predecessor</em>, join the new one when they return.
 *
 * <p>An operator may also rehearse a rebuild on a copy of a data directory, while the real fleet still runs. The real
 * hosts must not join that fleet. This record therefore names the survivors' ids until the operator gives up the old
 * fleet, so that its hosts can look for a running original.
 *
 * @param survivors the addresses of the hosts that took part in the latest rebuild
 * @param relocations the data directories that took part in a rebuild, and may be copies; empty once the old fleet is
 *     given up. Version 0.4 records only those at a new address
 * @param isCopy whether a host of version 0.4 has found the original of such a directory running in the predecessor
 */
public record Origin(List<String> survivors, List<Relocation> relocations, boolean isCopy) {
    /** The origin of a fleet that was never rebuilt. */
    public static final Origin NONE = new Origin(List.of(), List.of(), false);

    /** A host, with the address that it had in the fleet that was given up. */
    public record Relocation(ClusterId fleet, MemberId host, String formerAddress) {}

    /** Returns the relocations of the directories that took part at a new address. */
    public List<Relocation> moved() {
        return relocations.stream()
                .filter(relocation -> !survivors.contains(relocation.formerAddress()))
                .toList();
    }

    /** Like {@link #moved}, except those from rebuilds that the other fleet also descends from. */
    public List<Relocation> movedSince(Lineage other) {
        return moved().stream()
                .filter(relocation -> !other.predecessors().contains(relocation.fleet()))
                .toList();
    }
}
