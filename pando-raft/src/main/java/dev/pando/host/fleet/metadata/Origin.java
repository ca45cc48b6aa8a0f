package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * How a fleet was rebuilt. The hosts of its predecessor use this record to tell a recovery from a rehearsal on a copy.
 *
 * @param survivors the addresses of the hosts that took part in the latest rebuild
 * @param relocations the data directories that took part in a rebuild at a new address, and may thus be copies
 * @param isCopy whether the original of such a directory was found running in the predecessor
 */
public record Origin(List<String> survivors, List<Relocation> relocations, boolean isCopy) {
    public static final Origin NONE = new Origin(List.of(), List.of(), false);

    /** A host, with the address that it had in the fleet that was given up. */
    public record Relocation(ClusterId fleet, MemberId host, String formerAddress) {}

    /** Returns the relocations that are not part of another fleet's own history. */
    public List<Relocation> relocationsSince(Lineage other) {
        return relocations.stream()
                .filter(each -> !other.predecessors().contains(each.fleet()))
                .toList();
    }
}
