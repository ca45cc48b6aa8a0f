package dev.pando.storage.ancestry;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The record that recoveries leave in a member's identity file. Immutable.
 *
 * <p>When a cluster has permanently lost its majority, an operator recovers one surviving member into a new cluster
 * with a new id. The old cluster is a <i>predecessor</i> of the new one; see {@link Descent}. Its members may return,
 * so the members keep this record to decide which of the two clusters continues.
 *
 * @param descent the part that all members of the cluster share
 * @param formerAddress on the recovered member, its address in the latest predecessor; empty on every other member
 * @param lostAddresses on the recovered member, the addresses that were declared lost; empty on every other member
 * @param unchecked the number of recoveries since the member last ran, for which it has yet to check whether the
 *     predecessor still runs. Not maintained on hosts
 * @param displacedBy the cluster that continues instead of the member's own; null unless the member has stopped for
 *     that reason
 */
public record Ancestry(
        Descent descent,
        String formerAddress,
        List<String> lostAddresses,
        int unchecked,
        @Nullable ClusterId displacedBy) {
    public static final int MAX_PREDECESSORS = Descent.MAX_PREDECESSORS;

    /** The ancestry of a cluster that was not created by a recovery. */
    public static final Ancestry NONE = new Ancestry(List.of(), "", List.of());

    public Ancestry {
        unchecked = Math.max(0, Math.min(unchecked, descent.predecessors().size()));
        lostAddresses = List.copyOf(lostAddresses);
    }

    /** Creates a record with only what a fleet uses. */
    public Ancestry(List<ClusterId> predecessors, String formerAddress, List<String> lostAddresses) {
        this(
                new Descent(predecessors, Map.of(), List.of()),
                formerAddress,
                lostAddresses,
                /* unchecked= */ 0,
                /* displacedBy= */ null);
    }

    /** Returns the replaced clusters, oldest first. */
    public List<ClusterId> predecessors() {
        return descent.predecessors();
    }

    /** Returns whether the cluster was created by a recovery. */
    public boolean isRecovered() {
        return !descent.isEmpty();
    }

    /** Returns the predecessors that were added since the member last ran. */
    public List<ClusterId> uncheckedPredecessors() {
        int size = predecessors().size();
        return predecessors().subList(size - unchecked, size);
    }

    /**
     * Returns the ancestry that this member has after one more recovery.
     *
     * @param cluster the member's cluster until now, which becomes the latest predecessor
     * @param recovered the member's id and address in that cluster
     * @param lost the addresses of the members that were declared lost
     */
    public Ancestry afterRecoveryOf(ClusterId cluster, Server recovered, List<String> lost) {
        List<ClusterId> predecessors = new ArrayList<>(predecessors());
        predecessors.add(cluster);
        Map<ClusterId, MemberId> originals = new LinkedHashMap<>(descent.originals());
        originals.put(cluster, recovered.id());
        List<String> addresses = new ArrayList<>(List.of(recovered.address()));
        addresses.addAll(lost);
        addresses.addAll(descent.addresses());
        return new Ancestry(
                new Descent(predecessors, originals, addresses),
                recovered.address(),
                lost,
                unchecked + 1,
                /* displacedBy= */ null);
    }

    /** Returns a copy in which no recovery is unchecked. */
    public Ancestry checked() {
        return withDescent(descent);
    }

    /** Returns a copy in which an operator has given up all predecessors, so that no original can dispute them. */
    public Ancestry givenUp() {
        Descent undisputed = new Descent(predecessors(), Map.of(), descent.addresses());
        return new Ancestry(undisputed, formerAddress, lostAddresses, unchecked, displacedBy);
    }

    /** Returns a copy with the descent of a running cluster, in which no recovery is unchecked. */
    public Ancestry withDescent(Descent other) {
        return new Ancestry(other, formerAddress, lostAddresses, /* unchecked= */ 0, displacedBy);
    }

    /** Returns a copy for a member whose cluster has given way to another one. */
    public Ancestry withDisplacedBy(ClusterId other) {
        return new Ancestry(descent, formerAddress, lostAddresses, unchecked, other);
    }
}
