package dev.pando.host.fleet.metadata;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A fleet's identity, and its relation to other fleets.
 *
 * <p>An {@linkplain #issue issued} id can be recognized, at the cost of having only 64 random bits.
 *
 * @param id the cluster id of its metadata group
 * @param isDeclared whether a list of peers formed it, in which case it is dissolved only on request
 * @param successor the fleet into which it was dissolved, or {@link ClusterId#UNKNOWN}
 * @param merged the fleets whose records it has absorbed
 * @param predecessors those and the fleets that it was rebuilt from. Their hosts belong to this fleet
 */
public record Lineage(
        ClusterId id, boolean isDeclared, ClusterId successor, List<ClusterId> merged, List<ClusterId> predecessors) {

    /** A reason for {@link #notMerged}. */
    public static final String ESTABLISHED = "each has groups of its own";

    public static Lineage of(ClusterId id, boolean isDeclared, List<ClusterId> predecessors) {
        return new Lineage(id, isDeclared, ClusterId.UNKNOWN, List.of(), predecessors);
    }

    public boolean isDissolved() {
        return !successor.equals(ClusterId.UNKNOWN);
    }

    Lineage dissolvedInto(ClusterId other) {
        return new Lineage(id, false, other, merged, predecessors);
    }

    /** Returns whether two fleets were rebuilt from the same one, and neither succeeds the other. */
    public boolean isSiblingOf(Lineage other) {
        return !id.equals(other.id)
                && !predecessors.contains(other.id)
                && !other.predecessors.contains(id)
                && !Collections.disjoint(predecessors, other.predecessors);
    }

    /** Returns the id for a new group. The id itself shows that this fleet issued it, also without a tombstone. */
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
            throw notMerged(
                    into,
                    shared.map(name -> "both have a group '" + name + "'")
                            .orElse("one was started with a list of peers"));
        }
    }

    /** Rejects the late request of a fleet that this one has absorbed meanwhile, which would leave both dissolved. */
    public void checkHasNotAbsorbed(Lineage other) {
        if (predecessors.contains(other.id)) {
            throw new NoLeaderException("Fleet " + id + " has already absorbed fleet " + other.id + ".");
        }
    }

    /** Returns the error for a change that names hosts of this fleet and of another. */
    public NotDoneException notMerged(Lineage into, String reason) {
        return new NotDoneException(
                "The hosts belong to two fleets, " + id + " and " + into.id + ", which stay apart because " + reason
                        + ". Nothing has changed. Give the addresses of one fleet only. If they belong together, merge them"
                        + " with merge() (pando groups merge).");
    }
}
