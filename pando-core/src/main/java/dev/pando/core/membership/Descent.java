package dev.pando.core.membership;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * The clusters from which a cluster was recovered.
 *
 * <p>When a cluster has permanently lost its majority, an operator recovers one member's data into a new cluster with a
 * new id. The old cluster is then a <i>predecessor</i>. Every member of the new cluster stores this record and sends it
 * in its handshakes, so that a returning member of a predecessor learns that its cluster was replaced.
 *
 * <p>The operator may also have recovered a copy of the data, as a rehearsal. The member whose data was copied, the
 * <i>original</i>, then still runs in the predecessor, and disputes the replacement until an operator gives up the
 * predecessor.
 *
 * <p>A clone has no descent. Nor has a restored cluster, because a restore must not stop the backup's source.
 *
 * @param predecessors the replaced clusters, oldest first; only the latest {@value #MAX_PREDECESSORS} are kept
 * @param originals by predecessor, the member whose data was recovered; absent once the predecessor is given up
 * @param addresses where the predecessors had members, latest first; only as many are kept as fit into a handshake
 * @apiNote Extension point.
 */
public record Descent(List<ClusterId> predecessors, Map<ClusterId, MemberId> originals, List<String> addresses) {
    public static final int MAX_PREDECESSORS = 16;

    /** The descent of a cluster that was not created by a recovery. */
    public static final Descent NONE = new Descent(List.of(), Map.of(), List.of());

    private static final int MAX_ADDRESS_BYTES = 2_000;

    public Descent {
        int excess = Math.max(0, predecessors.size() - MAX_PREDECESSORS);
        predecessors = List.copyOf(predecessors.subList(excess, predecessors.size()));
        Map<ClusterId, MemberId> kept = new LinkedHashMap<>(originals);
        kept.keySet().retainAll(predecessors);
        originals = Collections.unmodifiableMap(kept);
        addresses = bounded(addresses);
    }

    private static List<String> bounded(List<String> addresses) {
        List<String> kept = new ArrayList<>();
        long bytes = 0;
        for (String address : new LinkedHashSet<>(addresses)) {
            if (address.isBlank() || address.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException("A predecessor's address is blank or has a control character.");
            }
            bytes += Short.BYTES + address.getBytes(StandardCharsets.UTF_8).length;
            if (bytes <= MAX_ADDRESS_BYTES) {
                kept.add(address);
            }
        }
        return List.copyOf(kept);
    }

    /** Returns whether the cluster was not created by a recovery. */
    public boolean isEmpty() {
        return predecessors.isEmpty();
    }

    /** Returns whether a cluster is among the predecessors. */
    public boolean includes(ClusterId cluster) {
        return predecessors.contains(cluster);
    }

    /** Returns whether a cluster is a predecessor, and no original can dispute that. */
    public boolean supersedes(ClusterId cluster) {
        return includes(cluster) && !originals.containsKey(cluster);
    }

    /** Returns whether this member of a predecessor shows, by running, that the recovered data was a copy. */
    public boolean isOriginal(ClusterId cluster, MemberId member) {
        return member.equals(originals.get(cluster));
    }
}
