package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fleet's memory of past deletions, recoveries and lost hosts. After a disaster, a host may return with a cluster
 * that the fleet no longer lists. The ledger tells whether that cluster was deleted, replaced or merely forgotten.
 *
 * <p>The ledger is part of the {@link Metadata} from protocol level 4. Only {@link MetadataMachine} changes the
 * collections. The {@linkplain dev.pando.host.fleet.metadata package comment} defines the terms.
 *
 * <p>If a cluster that the fleet created is neither listed nor has a tombstone, the metadata is older than its group,
 * and the fleet imports it. That holds only while the tombstones are complete. Once they have reached their limit, or
 * with earlier deletions, the host infers a deletion and moves the replica to its trash.
 *
 * @param tombstones the most recently deleted or abandoned clusters, oldest first
 * @param hasEarlierDeletions whether the fleet deleted clusters before it had a ledger
 * @param successions for each cluster that was recovered or adopted, which clusters it replaces
 * @param lostHosts the hosts that were removed, or were missing at a rebuild, and have not returned; oldest first
 * @param invitations the fleets that an operator wants to merge into this one, by the address of one of their hosts
 * @param origin how the fleet was rebuilt after losing its quorum, or {@link Origin#NONE}
 */
public record Ledger(
        Set<ClusterId> tombstones,
        boolean hasEarlierDeletions,
        Map<ClusterId, Succession> successions,
        List<HostRecord> lostHosts,
        Map<String, ClusterId> invitations,
        Origin origin) {
    /** The error message for a request that needs a ledger, in a fleet that has none. */
    public static final String REQUIRED =
            "This needs protocol level 4 in the fleet's metadata group. Run Pando 0.4 or later"
                    + " on every host, without a cap on the protocol level, and remove the hosts that are lost."
                    + " Nothing has changed.";

    static final int MAX_TOMBSTONES = 16_384;
    static final int MAX_LOST_HOSTS = 256;

    static Ledger empty(boolean hasEarlierDeletions) {
        return new Ledger(Set.of(), hasEarlierDeletions, Map.of(), List.of(), Map.of(), Origin.NONE).copy();
    }

    /** Returns whether every deleted cluster has a tombstone. */
    boolean isComplete() {
        return !hasEarlierDeletions && tombstones.size() < MAX_TOMBSTONES;
    }

    public boolean listsAsLost(String address) {
        return lostHosts.stream().anyMatch(host -> host.address().equals(address));
    }

    /** Returns the part that a listing needs. */
    public Ledger withoutTombstones() {
        return new Ledger(Set.of(), /* hasEarlierDeletions= */ true, successions, lostHosts, invitations, origin);
    }

    void addTombstone(ClusterId cluster) {
        tombstones.add(cluster);
        if (tombstones.size() > MAX_TOMBSTONES) {
            ClusterId oldest = tombstones.iterator().next();
            tombstones.remove(oldest);
        }
    }

    void addLostHost(HostRecord host) {
        lostHosts.removeIf(lost -> lost.address().equals(host.address()));
        lostHosts.add(host.unenrolled());
        if (lostHosts.size() > MAX_LOST_HOSTS) {
            lostHosts.remove(0);
        }
    }

    /**
     * Takes a host that has enrolled off the list of lost hosts. A host that took part in a rebuild at a new address
     * stays listed: it may be a copy, so the controller keeps looking for an original at the former address.
     */
    void removeLostHost(String address, @Nullable MemberId id) {
        boolean mayBeCopy = origin.relocations().stream()
                .anyMatch(moved ->
                        moved.host().equals(id) && !moved.formerAddress().equals(address));
        if (!mayBeCopy) {
            lostHosts.removeIf(lost -> isSameHost(lost, address, id));
        }
    }

    /** A host whose id was never known is recognized by its address. */
    private static boolean isSameHost(HostRecord lost, String address, @Nullable MemberId id) {
        MemberId lostId = lost.id();
        return lostId == null ? lost.address().equals(address) : lostId.equals(id);
    }

    /** Shares the collections with this ledger. */
    Ledger withOrigin(Origin changed) {
        return new Ledger(tombstones, hasEarlierDeletions, successions, lostHosts, invitations, changed);
    }

    /** Shares the collections with this ledger. */
    Ledger withEarlierDeletions() {
        return new Ledger(tombstones, /* hasEarlierDeletions= */ true, successions, lostHosts, invitations, origin);
    }

    Ledger copy() {
        return new Ledger(
                new LinkedHashSet<>(tombstones),
                hasEarlierDeletions,
                new LinkedHashMap<>(successions),
                new ArrayList<>(lostHosts),
                new TreeMap<>(invitations),
                origin);
    }
}
