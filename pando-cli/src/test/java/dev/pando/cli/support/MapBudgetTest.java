package dev.pando.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Usage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks how {@link MapBudget} divides memory into the maps' default quotas. A correction is a new quota for a map, and
 * is empty if the stored quota can stay.
 */
class MapBudgetTest {
    private static final long LIMIT = 64_000;
    private static final MapBudget EMPTY =
            new MapBudget(LIMIT, /* totalBytes= */ 0, /* maps= */ 0, /* isScarce= */ false);

    /** The largest map that gets no quota. */
    private static final long SMALL_MAP = LIMIT / 32;

    private static final long NO_GROWTH = 0;
    private static final int ONE_MAP = 1;
    private static final int TWO_MAPS = 2;
    private static final int SHARDS = 100;

    /** Together, the shards start just above half of the budget, where memory is scarce. */
    private static final long INITIAL_SHARD_BYTES = 330;

    private static Usage withDefaultQuota(long bytes, long quota) {
        return new Usage(bytes, quota, /* isDefaultQuota= */ true);
    }

    private static OptionalLong correctionOfOnlyMap(long bytes, long quota) {
        return EMPTY.next(bytes, ONE_MAP, NO_GROWTH).correction(withDefaultQuota(bytes, quota));
    }

    @Test
    void singleMapGetsTheBudgetOnceItIsLarge() {
        assertThat(correctionOfOnlyMap(SMALL_MAP, Usage.UNLIMITED)).isEmpty();
        assertThat(correctionOfOnlyMap(SMALL_MAP + 1, Usage.UNLIMITED)).hasValue(LIMIT);
        assertThat(correctionOfOnlyMap(2 * LIMIT, Usage.UNLIMITED)).hasValue(LIMIT);
        assertThat(correctionOfOnlyMap(2 * LIMIT, LIMIT)).isEmpty();
    }

    @Test
    void storedDefaultFollowsTheBudgetButAnExplicitQuotaStays() {
        assertThat(correctionOfOnlyMap(0, LIMIT / 2)).hasValue(LIMIT);
        assertThat(correctionOfOnlyMap(0, LIMIT * 2)).hasValue(LIMIT);
        assertThat(correctionOfOnlyMap(0, LIMIT + 100)).isEmpty();

        Usage withExplicitQuota = new Usage(0, 1, /* isDefaultQuota= */ false);
        assertThat(EMPTY.correction(withExplicitQuota)).isEmpty();

        MapBudget unlimited = new MapBudget(Usage.UNLIMITED, /* totalBytes= */ 0, /* maps= */ 0, /* isScarce= */ false)
                .next(LIMIT, TWO_MAPS, LIMIT);
        assertThat(unlimited.correction(withDefaultQuota(0, 1))).hasValue(Usage.UNLIMITED);
    }

    @Test
    void scarcityStartsEarlyUnderFastGrowthAndEndsLate() {
        // Scarcity begins when the size plus twice the growth exceeds 32,000 bytes, and ends at 24,000.
        MapBudget scarce = EMPTY.next(12_000, TWO_MAPS, /* growthBytes= */ 12_000);

        assertThat(scarce.isScarce()).isTrue();
        assertThat(EMPTY.next(30_000, TWO_MAPS, NO_GROWTH).isScarce()).isFalse();
        assertThat(scarce.next(30_000, TWO_MAPS, NO_GROWTH).isScarce()).isTrue();
        assertThat(scarce.next(20_000, TWO_MAPS, NO_GROWTH).isScarce()).isFalse();
    }

    /** In each round, the first {@code greedy} shards grow to their quotas, and the others keep their size. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 100})
    void greedyShardsFillTheBudgetAndThenCauseNoWrites(int greedy) {
        List<Usage> maps =
                new ArrayList<>(Collections.nCopies(SHARDS, withDefaultQuota(INITIAL_SHARD_BYTES, Usage.UNLIMITED)));
        MapBudget budget = EMPTY;
        for (int round = 0; round < 100; round++) {
            long totalBytes = maps.stream().mapToLong(Usage::bytes).sum();
            budget = budget.next(totalBytes, SHARDS, NO_GROWTH);
            for (int i = 0; i < maps.size(); i++) {
                Usage map = maps.get(i);
                long quota = budget.correction(map).orElse(map.quotaBytes());
                long bytes = i < greedy ? Math.max(quota, map.bytes()) : map.bytes();
                maps.set(i, withDefaultQuota(bytes, quota));
            }
        }

        assertThat(budget.totalBytes()).isBetween(LIMIT * 95 / 100, LIMIT);
        assertThat(maps).map(budget::correction).containsOnly(OptionalLong.empty());
    }
}
