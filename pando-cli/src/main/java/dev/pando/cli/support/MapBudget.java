package dev.pando.cli.support;

import dev.pando.Usage;
import java.util.OptionalLong;

/**
 * The maps of a process share one memory budget, but each has a size limit of its own, its quota. This record computes
 * the default quotas for {@link DefaultQuotas} from the sizes at one moment. A lock table or a queue counts as a map.
 *
 * <p>Each change of a quota is a Raft write, so changes should be rare. While memory is plentiful, every map's quota is
 * the whole budget, and needs no updates. While memory is scarce, the quotas add up to the budget, and a quota changes
 * only if it is far from the map's share.
 *
 * @param limitBytes the budget, or {@link Usage#UNLIMITED}
 * @param totalBytes the size of all maps in this process, whether it is their leader or a follower
 * @param maps the number of those maps
 */
record MapBudget(long limitBytes, long totalBytes, int maps, boolean isScarce) {
    /** Growth is anticipated, or fast writers would use up the budget before the new quotas are committed. */
    private static final int LOOK_AHEAD_SECONDS = 2;

    // Scarcity begins above 4/8 of the budget and ends at 3/8, so that a size near one bound does not flip it often.
    private static final int SCARCITY_BEGINS_EIGHTHS = 4;
    private static final int SCARCITY_ENDS_EIGHTHS = 3;

    /**
     * Returns the budget after a new measurement of the maps.
     *
     * @param growthBytes by how much the maps have grown in about the last second
     */
    MapBudget next(long newTotalBytes, int mapCount, long growthBytes) {
        boolean isNearlyEmpty = newTotalBytes <= limitBytes / 16;
        long expectedBytes = isNearlyEmpty ? newTotalBytes : newTotalBytes + LOOK_AHEAD_SECONDS * growthBytes;
        int thresholdEighths = isScarce ? SCARCITY_ENDS_EIGHTHS : SCARCITY_BEGINS_EIGHTHS;
        long thresholdBytes = limitBytes / 8 * thresholdEighths;
        boolean isScarceNow = mapCount > 1 && expectedBytes > thresholdBytes;
        return new MapBudget(limitBytes, newTotalBytes, mapCount, isScarceNow);
    }

    /** Returns the default quota to store for a map; empty if the stored one is close enough. */
    OptionalLong correction(Usage map) {
        if (!map.isDefaultQuota()) {
            return OptionalLong.empty();
        }
        if (isScarce) {
            return correctionWhileScarce(map);
        }
        return needsWholeBudgetAsQuota(map) ? OptionalLong.of(limitBytes) : OptionalLong.empty();
    }

    private boolean needsWholeBudgetAsQuota(Usage map) {
        if (map.quotaBytes() == Usage.UNLIMITED) {
            // A cluster that has stored a quota cannot roll back to Pando 0.2, so a small map gets none.
            long smallMapBytes = limitBytes / 32;
            return map.bytes() > smallMapBytes;
        }
        long toleranceBytes = limitBytes / 16;
        return Math.abs(map.quotaBytes() - limitBytes) > toleranceBytes;
    }

    /** Corrects the quota if the headroom, by which the map can still grow, is off by more than half of its share. */
    private OptionalLong correctionWhileScarce(Usage map) {
        double share = shareOfFreeBytes(map);
        double wantedHeadroom = Math.max(0, share);
        long headroom = Math.max(0, map.quotaBytes() - map.bytes());
        long toleranceBytes = limitBytes / 64 / maps + 1; // ends the corrections when the shares become tiny
        boolean hasTooMuch = headroom > 1.5 * wantedHeadroom + toleranceBytes;
        boolean hasTooLittle = headroom < 0.5 * wantedHeadroom - toleranceBytes;
        if (hasTooMuch || hasTooLittle) {
            return OptionalLong.of(Math.max(1, map.bytes() + (long) share));
        }
        return OptionalLong.empty();
    }

    /**
     * Shares half of the free memory equally, and half by size. Above the budget, the share is negative: all maps must
     * shrink in proportion to their sizes.
     */
    private double shareOfFreeBytes(Usage map) {
        long freeBytes = limitBytes - totalBytes;
        double fractionBySize = (double) map.bytes() / totalBytes;
        if (freeBytes < 0) {
            return freeBytes * fractionBySize;
        }
        double equalFraction = 1.0 / maps;
        return freeBytes * ((fractionBySize + equalFraction) / 2);
    }
}
