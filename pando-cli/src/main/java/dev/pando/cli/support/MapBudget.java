package dev.pando.cli.support;

import dev.pando.Usage;
import java.util.OptionalLong;

/**
 * Divides a process's memory for maps into default quotas, at one moment. While memory is plentiful, every map may take
 * all of it, so quotas need no updates. While it is scarce, the quotas add up to the budget. A lock table or a
 * queue counts as a map.
 *
 * @param limitBytes the budget, or {@link Usage#UNLIMITED}
 * @param totalBytes the size of all maps, including those that other processes lead
 */
record MapBudget(long limitBytes, long totalBytes, int maps, boolean isScarce) {
    /** @param growthBytes by how much the maps have grown in about the last second */
    MapBudget next(long total, int count, long growthBytes) {
        // Fast writers would use up the budget before the quotas of many groups are committed.
        long expected = total > limitBytes / 16 ? total + 2 * growthBytes : total;
        return new MapBudget(limitBytes, total, count, count > 1 && expected > limitBytes / 8 * (isScarce ? 3 : 4));
    }

    /** Returns the default quota to store for a map; empty if the stored one is close enough. */
    OptionalLong correction(Usage map) {
        if (!map.isDefaultQuota()) {
            return OptionalLong.empty();
        }
        if (isScarce) {
            return share(map);
        }
        // The first quota raises the protocol level, which rules out a rollback, so a small map gets none.
        boolean isDue = map.quotaBytes() == Usage.UNLIMITED
                ? map.bytes() > limitBytes / 32
                : Math.abs(map.quotaBytes() - limitBytes) > limitBytes / 16;
        return isDue ? OptionalLong.of(limitBytes) : OptionalLong.empty();
    }

    /** Shares half of the free memory equally, and half by size. Above the budget, all maps must shrink in proportion. */
    private OptionalLong share(Usage map) {
        long free = limitBytes - totalBytes;
        double bySize = (double) map.bytes() / totalBytes;
        double share = free * (free < 0 ? bySize : (bySize + 1.0 / maps) / 2);
        double wanted = Math.max(0, share);
        long stored = Math.max(0, map.quotaBytes() - map.bytes());
        long tolerance = limitBytes / 64 / maps + 1;
        return stored > 1.5 * wanted + tolerance || stored < 0.5 * wanted - tolerance
                ? OptionalLong.of(Math.max(1, map.bytes() + (long) share))
                : OptionalLong.empty();
    }
}
