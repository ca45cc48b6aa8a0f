package dev.pando.internal.descent;

import dev.pando.core.membership.ClusterId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Records in a new cluster's id how the cluster began. The id is in every data directory and every handshake, so a
 * member can check the record before it starts or joins, whichever release the other members run.
 *
 * <p>The low half of a bootstrapped cluster's id is a hash of the high half, followed by a hash of the list of peers.
 * The high half of a restored cluster's id has 28 random bits, a hash of the index in the backup's trailer, and a hash
 * of those two. {@link RestoredIds} has the low half. The ids of recovered clusters, of groups, and of clusters from
 * before 0.8 have no such record. The hashes are part of the storage format. Stateless.
 *
 * <p>A cluster without a record passes every check. The hash is short, so 1 in 4,096 other backups of the same source
 * passes for the right one.
 */
public final class ClusterOrigins {
    private static final long PEERS_MASK = 0xffff_ffffL;
    private static final long RESTORED_MASK = 0xff_ffffL;
    private static final long INDEX_MASK = 0xf_ff00_0000L;

    private ClusterOrigins() {}

    /** Returns the id for a cluster that starts without data. The list of peers may be empty. */
    public static ClusterId bootstrapped(ClusterId random, List<String> peers) {
        long marker = RestoredIds.mix(~random.high());
        long ofPeers = marker;
        for (byte next : String.join(",", peers).getBytes(StandardCharsets.UTF_8)) {
            ofPeers = RestoredIds.mix(ofPeers + next);
        }
        return new ClusterId(random.high(), (marker & ~PEERS_MASK) | (ofPeers & PEERS_MASK));
    }

    /** Returns the id for a cluster that is restored from a backup of the source. */
    public static ClusterId restored(ClusterId random, ClusterId source, long trailerIndex) {
        long randomBits = random.high() & ~(INDEX_MASK | RESTORED_MASK);
        long kept = randomBits | (RestoredIds.mix(randomBits + trailerIndex) & INDEX_MASK);
        return RestoredIds.of(new ClusterId(markedAsRestored(kept), 0), source);
    }

    private static long markedAsRestored(long high) {
        long kept = high & ~RESTORED_MASK;
        return kept | (RestoredIds.mix(~kept) & RESTORED_MASK);
    }

    /** Returns whether a cluster was bootstrapped by peers with this list. */
    public static boolean wasBootstrappedBy(ClusterId cluster, List<String> peers) {
        return cluster.equals(bootstrapped(cluster, peers));
    }

    /** Returns whether a cluster is known to have started without data. */
    public static boolean hasStartedEmpty(ClusterId cluster) {
        return (cluster.low() & ~PEERS_MASK)
                == (bootstrapped(cluster, List.of()).low() & ~PEERS_MASK);
    }

    /** Returns whether a cluster is known to have started from some backup. */
    public static boolean wasRestored(ClusterId cluster) {
        return cluster.high() == markedAsRestored(cluster.high());
    }

    /** Returns whether a cluster was restored from a backup. Before 0.8, an id recorded only the source. */
    public static boolean wasRestoredFrom(ClusterId cluster, ClusterId source, long trailerIndex) {
        return wasRestored(cluster)
                ? cluster.equals(restored(cluster, source, trailerIndex))
                : RestoredIds.isRestoredFrom(cluster, source);
    }
}
