package dev.pando.cli.support;

import dev.pando.Usage;
import java.util.List;
import java.util.OptionalLong;

/**
 * The maps of a process share one memory budget, but each has a size limit of its own, its quota. This record computes
 * the default quotas for {@link DefaultQuotas} from the sizes at one moment. A lock table or a queue counts as a map.
 *
 * <p>Each change of a quota is a Raft write, so changes should be rare. While memory is plentiful, every map's quota is
 * the whole budget, and needs no updates. While memory is scarce, the free memory is divided, and a quota changes only
 * if it is far from the map's part.
 *
 * <p>No default quota falls below the <i>share</i>, which is an equal part of a quarter of the budget. One map
 * can fill the budget, so the unused shares of the others come on top.
 *
 * @param limitBytes the budget, or {@link Usage#UNLIMITED}
 * @param totalBytes the size of all maps in this process, whether it is their leader or a follower
 * @param maps the number of those maps
 * @param freeBytes the memory to divide; negative if the maps take too much
 */
record MapBudget(long limitBytes, long totalBytes, int maps, long shareBytes, long freeBytes, boolean isScarce) {
    /** Growth is anticipated, or fast writers would use up the budget before the new quotas are committed. */
    private static final int LOOK_AHEAD_SECONDS = 2;

    // Scarcity begins above 4/8 of the budget and ends at 3/8, so that a size near one bound does not flip it often.
    private static final int SCARCITY_BEGINS_EIGHTHS = 4;
    private static final int SCARCITY_ENDS_EIGHTHS = 3;

    /** Returns the budget before the first measurement. */
    static MapBudget of(long limitBytes) {
        return new MapBudget(limitBytes, 0, 0, 0, limitBytes, /* isScarce= */ false);
    }

    /**
     * Returns the budget after a new measurement of the maps.
     *
     * @param growthBytes by how much the maps have grown in about the last second
     */
    MapBudget next(List<Usage> usages, long growthBytes) {
        long newTotalBytes = usages.stream().mapToLong(Usage::bytes).sum();
        boolean isNearlyEmpty = newTotalBytes <= limitBytes / 16;
        long expectedBytes = isNearlyEmpty ? newTotalBytes : newTotalBytes + LOOK_AHEAD_SECONDS * growthBytes;
        int thresholdEighths = isScarce ? SCARCITY_ENDS_EIGHTHS : SCARCITY_BEGINS_EIGHTHS;
        long thresholdBytes = limitBytes / 8 * thresholdEighths;
        boolean isScarceNow = usages.size() > 1 && expectedBytes > thresholdBytes;

        long share = shareOf(usages);
        long free = limitBytes - newTotalBytes;
        return new MapBudget(limitBytes, newTotalBytes, usages.size(), share, free, isScarceNow);
    }

    /**
     * Returns each map's share. New groups get shares even when the budget is used up, so the excess over the budget is
     * deducted: otherwise, creating groups could fill the heap. A single oversized map, or one with an administrator's
     * quota, causes no excess, because that would shrink the shares of all others. A burst into several maps can cause
     * any excess, so a sixteenth of each share always remains.
     */
    private long shareOf(List<Usage> usages) {
        long countedBytes = usages.stream()
                .filter(Usage::isDefaultQuota)
                .mapToLong(map -> Math.min(map.bytes(), limitBytes))
                .sum();
        long excessBytes = Math.max(0, countedBytes - limitBytes);
        long allSharesBytes = Math.max(limitBytes / 64, limitBytes / 4 - excessBytes);
        return allSharesBytes / Math.max(1, usages.size());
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
            // A small map is far from any quota, so it gets none yet.
            long smallMapBytes = limitBytes / 32;
            return map.bytes() > smallMapBytes;
        }
        long toleranceBytes = limitBytes / 16;
        return Math.abs(map.quotaBytes() - limitBytes) > toleranceBytes;
    }

    /**
     * Corrects a quota that is below the share, or whose headroom is off by more than half. The headroom is what the
     * quota allows beyond both the map's size and its share.
     */
    private OptionalLong correctionWhileScarce(Usage map) {
        long keptBytes = Math.max(map.bytes(), shareBytes);
        double part = partOfFreeBytes(map);
        double wantedHeadroom = Math.max(0, part);
        long headroom = Math.max(0, map.quotaBytes() - keptBytes);
        long toleranceBytes = limitBytes / 64 / maps + 1; // ends the corrections when the parts become tiny

        // Each new or deleted group changes the share a little. These margins keep that from rewriting all quotas.
        long lowestWrittenBytes = Math.max(1, shareBytes + shareBytes / 32);
        boolean isNearShare = map.quotaBytes() <= shareBytes + shareBytes / 8;

        boolean hasTooMuch = !isNearShare && headroom > 1.5 * wantedHeadroom + toleranceBytes;
        boolean hasTooLittle = map.quotaBytes() < shareBytes || headroom < 0.5 * wantedHeadroom - toleranceBytes;
        if (hasTooMuch || hasTooLittle) {
            return OptionalLong.of(Math.max(lowestWrittenBytes, keptBytes + (long) part));
        }
        return OptionalLong.empty();
    }

    /**
     * Divides half of the free memory equally, and half by size. Above the budget, the part is negative: the maps must
     * shrink in proportion to their sizes.
     */
    private double partOfFreeBytes(Usage map) {
        double fractionBySize = (double) map.bytes() / totalBytes;
        if (freeBytes < 0) {
            return freeBytes * fractionBySize;
        }
        double equalFraction = 1.0 / maps;
        return freeBytes * ((fractionBySize + equalFraction) / 2);
    }
}
