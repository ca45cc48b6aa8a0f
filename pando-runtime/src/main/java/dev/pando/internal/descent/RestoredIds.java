package dev.pando.internal.descent;

import dev.pando.core.membership.ClusterId;

/**
 * Records in the id of a restored cluster from which cluster its backup was taken, the <em>source</em>. Every member
 * and client then has that record, whatever its release. Half of the id is random, and the other half is a hash of the
 * first half and the source's id. The hash is part of the storage format. Stateless.
 */
public final class RestoredIds {
    private RestoredIds() {}

    /** Returns the id for a cluster that is restored from a backup of the source. */
    public static ClusterId of(ClusterId random, ClusterId source) {
        return new ClusterId(random.high(), mix(mix(random.high() ^ source.high()) ^ source.low()));
    }

    /** Returns whether a cluster was restored from a backup of the source. */
    public static boolean isRestoredFrom(ClusterId cluster, ClusterId source) {
        return cluster.equals(of(cluster, source));
    }

    /** The finalizer of SplitMix64 (Steele, Lea and Flood, 2014). */
    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
