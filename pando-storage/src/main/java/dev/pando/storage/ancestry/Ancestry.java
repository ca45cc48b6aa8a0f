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
 * The record that recoveries leave in a member's identity.
 *
 * @param descent the part that all members of the cluster share
 * @param formerAddress the recovered member's address in the latest predecessor; empty on every other member
 * @param lostAddresses the addresses of the members that were declared lost; empty on every other member
 * @param unchecked the number of recoveries since the member last ran. Not maintained on hosts
 * @param displacedBy the cluster to which the member's own has given way; null unless the member has stopped for that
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
        this(new Descent(predecessors, Map.of(), List.of()), formerAddress, lostAddresses, 0, null);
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

    /** Returns the ancestry of a cluster that is recovered from a member of {@code cluster}, which has this one. */
    public Ancestry afterRecoveryOf(ClusterId cluster, Server recovered, List<String> lost) {
        List<ClusterId> predecessors = new ArrayList<>(predecessors());
        predecessors.add(cluster);
        Map<ClusterId, MemberId> originals = new LinkedHashMap<>(descent.originals());
        originals.put(cluster, recovered.id());
        List<String> addresses = new ArrayList<>(List.of(recovered.address()));
        addresses.addAll(lost);
        addresses.addAll(descent.addresses());
        return new Ancestry(
                new Descent(predecessors, originals, addresses), recovered.address(), lost, unchecked + 1, null);
    }

    /** Returns the ancestry after the first start. A member that has its former address is no copy. */
    public Ancestry startedAt(String address) {
        Map<ClusterId, MemberId> originals = new LinkedHashMap<>(descent.originals());
        if (address.equalsIgnoreCase(formerAddress)) {
            uncheckedPredecessors().forEach(originals::remove);
        }
        return withDescent(new Descent(predecessors(), originals, descent.addresses()));
    }

    /** Returns a copy with the descent of a cluster that runs. */
    public Ancestry withDescent(Descent other) {
        return new Ancestry(other, formerAddress, lostAddresses, 0, displacedBy);
    }

    /** Returns a copy for a member whose cluster has given way to another one. */
    public Ancestry withDisplacedBy(ClusterId other) {
        return new Ancestry(descent, formerAddress, lostAddresses, unchecked, other);
    }
}
