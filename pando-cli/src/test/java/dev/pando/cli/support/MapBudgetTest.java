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

class MapBudgetTest {
    private static final long LIMIT = 64_000;
    private static final MapBudget EMPTY = new MapBudget(LIMIT, 0, 0, false);

    private static OptionalLong ofOnlyMap(long bytes, long quota) {
        return EMPTY.next(bytes, 1, 0).correction(new Usage(bytes, quota, true));
    }

    @Test
    void singleMapGetsTheBudgetOnceItIsLarge() {
        assertThat(ofOnlyMap(2_000, Usage.UNLIMITED)).isEmpty();
        assertThat(ofOnlyMap(2_001, Usage.UNLIMITED)).hasValue(LIMIT);
        assertThat(ofOnlyMap(2 * LIMIT, Usage.UNLIMITED)).hasValue(LIMIT);
        assertThat(ofOnlyMap(2 * LIMIT, LIMIT)).isEmpty();
    }

    @Test
    void storedDefaultFollowsTheBudgetButAnExplicitQuotaStays() {
        assertThat(ofOnlyMap(0, LIMIT / 2)).hasValue(LIMIT);
        assertThat(ofOnlyMap(0, LIMIT * 2)).hasValue(LIMIT);
        assertThat(ofOnlyMap(0, LIMIT + 100)).isEmpty();
        assertThat(EMPTY.correction(new Usage(0, 1, false))).isEmpty();
        assertThat(new MapBudget(Usage.UNLIMITED, 0, 0, false)
                        .next(LIMIT, 2, LIMIT)
                        .correction(new Usage(0, 1, true)))
                .hasValue(Usage.UNLIMITED);
    }

    @Test
    void scarcityStartsEarlyUnderFastGrowthAndEndsLate() {
        MapBudget scarce = EMPTY.next(12_000, 2, 12_000);

        assertThat(scarce.isScarce()).isTrue();
        assertThat(EMPTY.next(30_000, 2, 0).isScarce()).isFalse();
        assertThat(scarce.next(30_000, 2, 0).isScarce()).isTrue();
        assertThat(scarce.next(20_000, 2, 0).isScarce()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 100})
    void greedyShardsFillTheBudgetAndThenCauseNoWrites(int greedy) {
        List<Usage> maps = new ArrayList<>(Collections.nCopies(100, new Usage(330, Usage.UNLIMITED, true)));
        MapBudget budget = EMPTY;
        for (int round = 0; round < 100; round++) {
            budget = budget.next(maps.stream().mapToLong(Usage::bytes).sum(), maps.size(), 0);
            for (int i = 0; i < maps.size(); i++) {
                Usage map = maps.get(i);
                long quota = budget.correction(map).orElse(map.quotaBytes());
                maps.set(i, new Usage(i < greedy ? Math.max(quota, map.bytes()) : map.bytes(), quota, true));
            }
        }

        assertThat(budget.totalBytes()).isBetween(LIMIT * 95 / 100, LIMIT);
        assertThat(maps).map(budget::correction).containsOnly(OptionalLong.empty());
    }
}
