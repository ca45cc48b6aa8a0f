package dev.pando.host.fleet.metadata;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A fleet's identity, and its relation to other fleets. Hosts compare lineages to tell whether they belong together.
 *
 * <p>A fleet can follow another in two ways. In a <em>merge</em>, one fleet is dissolved and the other absorbs its
 * records. In a <em>rebuild</em>, a new fleet replaces one whose metadata group has lost its quorum.
 *
 * @param id the cluster id of the fleet's metadata group
 * @param isDeclared whether a configured list of peers formed the fleet. Only an operator can dissolve such a fleet
 * @param successor the fleet into which this one was dissolved, or {@link ClusterId#UNKNOWN}
 * @param merged the fleets whose records this one has absorbed
 * @param predecessors the merged fleets, and those that this one was rebuilt from. Their hosts belong to this fleet
 */
public record Lineage(
        ClusterId id, boolean isDeclared, ClusterId successor, List<ClusterId> merged, List<ClusterId> predecessors) {

    /** A reason for {@link #notMerged}. */
    public static final String ESTABLISHED = "each has groups of its own";

    public static Lineage of(ClusterId id, boolean isDeclared, List<ClusterId> predecessors) {
        return new Lineage(id, isDeclared, ClusterId.UNKNOWN, List.of(), predecessors);
    }

    /** Returns whether this fleet's decisions bind another fleet's hosts, because it is or has succeeded that fleet. */
    public boolean decidesFor(ClusterId fleet) {
        return id.equals(fleet) || predecessors.contains(fleet) || merged.contains(fleet);
    }

    public boolean isDissolved() {
        return !successor.equals(ClusterId.UNKNOWN);
    }

    /** Returns whether a rebuild created this fleet, so that it has a predecessor that it has not absorbed. */
    boolean isRebuilt() {
        return !merged.containsAll(predecessors);
    }

    Lineage dissolvedInto(ClusterId other) {
        return new Lineage(id, /* isDeclared= */ false, other, merged, predecessors);
    }

    /** Returns whether two fleets were rebuilt from the same one, and neither succeeds the other. */
    public boolean isSiblingOf(Lineage other) {
        return !id.equals(other.id)
                && !predecessors.contains(other.id)
                && !other.predecessors.contains(id)
                && !Collections.disjoint(predecessors, other.predecessors);
    }

    /**
     * Returns the cluster id for a new group. The XOR of its two halves is the low half of the fleet's id, so the fleet
     * recognizes the id even after it has deleted the group's record. The price is that only 64 bits are random.
     */
    public ClusterId issue(long random) {
        return new ClusterId(random, random ^ id.low());
    }

    /** Returns whether this fleet, or one that it has absorbed, has {@linkplain #issue issued} a cluster id. */
    public boolean hasIssued(ClusterId cluster) {
        long issuer = cluster.high() ^ cluster.low();
        return issuer != 0 && (issuer == id.low() || merged.stream().anyMatch(fleet -> fleet.low() == issuer));
    }

    /**
     * Checks that this fleet may be dissolved into another without an operator's request.
     *
     * @param names the group names of this fleet
     * @param otherNames the group names of the other fleet
     * @throws NotDoneException if the fleets must stay apart
     */
    public void checkMayMerge(Set<String> names, Lineage into, Set<String> otherNames) {
        Optional<String> shared = names.stream().filter(otherNames::contains).findFirst();
        boolean isBarredByPeers = isDeclared || (into.isDeclared && !names.isEmpty());
        if (isBarredByPeers || shared.isPresent()) {
            String reason = shared.map(name -> "both have a group '" + name + "'")
                    .orElse("one was started with a list of peers");
            throw notMerged(into, reason);
        }
    }

    /**
     * Rejects an automatic merge of a rebuilt fleet. Even if it has no groups, its lost hosts may return with some, and
     * would follow it into the other fleet. The state machine does not make this check, because replicas of an earlier
     * release would not.
     */
    public void checkIsNotRebuilt(Lineage into) {
        if (isRebuilt() && !isDissolved()) {
            throw notMerged(into, "one was rebuilt, and its lost hosts may return with groups");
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
