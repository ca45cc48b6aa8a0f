package dev.pando.fleet.metadata;

import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A fleet's identity, and its relation to other fleets.
 *
 * <p>Recognizing {@linkplain #issue issued} ids has two costs: an id has only 64 random bits, and a host also deletes a
 * copy of a deleted replica that an operator puts back.
 *
 * @param id the cluster id of its metadata group
 * @param isDeclared whether a list of peers formed it, in which case it is never dissolved
 * @param successor the fleet into which it was dissolved, or {@link ClusterId#UNKNOWN}
 * @param merged the fleets whose records it has absorbed
 * @param predecessors those and the fleets that it was rebuilt from. Their hosts belong to this fleet
 */
public record Lineage(
        ClusterId id, boolean isDeclared, ClusterId successor, List<ClusterId> merged, List<ClusterId> predecessors) {

    public static Lineage of(ClusterId id, boolean isDeclared, List<ClusterId> predecessors) {
        return new Lineage(id, isDeclared, ClusterId.UNKNOWN, List.of(), predecessors);
    }

    public boolean isDissolved() {
        return !successor.equals(ClusterId.UNKNOWN);
    }

    /** Returns the id for a new group. The id itself shows that this fleet issued it, so a deletion needs no tombstone. */
    public ClusterId issue(long random) {
        return new ClusterId(random, random ^ id.low());
    }

    public boolean hasIssued(ClusterId cluster) {
        long issuer = cluster.high() ^ cluster.low();
        return issuer != 0 && (issuer == id.low() || merged.stream().anyMatch(fleet -> fleet.low() == issuer));
    }

    /** @throws NotDoneException if this fleet, with these group names, must not be dissolved into another */
    public void checkMayMerge(Set<String> names, Lineage into, Set<String> otherNames) {
        Optional<String> shared = names.stream().filter(otherNames::contains).findFirst();
        if (isDeclared || (into.isDeclared && !names.isEmpty()) || shared.isPresent()) {
            throw new NotDoneException(
                    "The hosts belong to two fleets, " + id + " and " + into.id + ", which cannot merge because "
                            + shared.map(name -> "both have a group '" + name + "'")
                                    .orElse("one was started with a list of peers")
                            + ". Nothing has changed. Give the addresses of one fleet only.");
        }
    }
}
