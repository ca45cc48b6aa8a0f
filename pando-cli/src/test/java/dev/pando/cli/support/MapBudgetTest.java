package dev.pando.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Usage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks how {@link MapBudget} divides memory into the maps' default quotas. A correction is a new quota for a map, and
 * is empty if the stored quota can stay.
 */
@Tag("extended")
class MapBudgetTest {
    private static final long LIMIT = 64_000;
    private static final MapBudget EMPTY = MapBudget.of(LIMIT);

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

    private static List<Usage> equalMaps(long totalBytes, int count) {
        return new ArrayList<>(Collections.nCopies(count, withDefaultQuota(totalBytes / count, Usage.UNLIMITED)));
    }

    private static OptionalLong correctionOfOnlyMap(long bytes, long quota) {
        return EMPTY.next(equalMaps(bytes, ONE_MAP), NO_GROWTH).correction(withDefaultQuota(bytes, quota));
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

        MapBudget unlimited = MapBudget.of(Usage.UNLIMITED).next(equalMaps(LIMIT, TWO_MAPS), LIMIT);
        assertThat(unlimited.correction(withDefaultQuota(0, 1))).hasValue(Usage.UNLIMITED);
    }

    @Test
    void scarcityStartsEarlyUnderFastGrowthAndEndsLate() {
        // Scarcity begins when the size plus twice the growth exceeds 32,000 bytes, and ends at 24,000.
        MapBudget scarce = EMPTY.next(equalMaps(12_000, TWO_MAPS), /* growthBytes= */ 12_000);

        assertThat(scarce.isScarce()).isTrue();
        assertThat(EMPTY.next(equalMaps(30_000, TWO_MAPS), NO_GROWTH).isScarce())
                .isFalse();
        assertThat(scarce.next(equalMaps(30_000, TWO_MAPS), NO_GROWTH).isScarce())
                .isTrue();
        assertThat(scarce.next(equalMaps(20_000, TWO_MAPS), NO_GROWTH).isScarce())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 100})
    void greedyShardsFillTheBudgetAndThenCauseNoWrites(int greedy) {
        List<Usage> maps =
                new ArrayList<>(Collections.nCopies(SHARDS, withDefaultQuota(INITIAL_SHARD_BYTES, Usage.UNLIMITED)));

        MapBudget budget = fill(EMPTY, maps, greedy);

        assertThat(budget.totalBytes()).isBetween(LIMIT * 95 / 100, LIMIT);
        assertThat(maps).map(budget::correction).containsOnly(OptionalLong.empty());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 4_000})
    void oneMapFillsTheBudgetAndTheOthersKeepTheirSharesOnTop(int count) {
        long limit = 1 << 30;
        List<Usage> maps = oneAmongEmptyMaps(withDefaultQuota(limit * 6 / 10, limit), count);

        MapBudget budget = fill(MapBudget.of(limit), maps, 1);

        assertThat(maps.get(0).bytes()).isGreaterThan(limit * 98 / 100);
        assertThat(maps).allMatch(map -> map.quotaBytes() >= limit / 4 / count);
        assertThat(maps).map(budget::correction).containsOnly(OptionalLong.empty());
        assertThat(fill(budget, maps, count).totalBytes()).isLessThan(limit * 129 / 100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void mapThatAlreadyExceedsTheBudgetTakesNoShare(boolean isDefaultQuota) {
        List<Usage> maps = oneAmongEmptyMaps(new Usage(2 * LIMIT, 2 * LIMIT, isDefaultQuota), 2);

        fill(EMPTY, maps, 1);

        assertThat(maps.get(0).bytes()).isEqualTo(2 * LIMIT);
        assertThat(maps.get(1).quotaBytes()).isGreaterThanOrEqualTo(LIMIT / 8);
    }

    /** The maps filled up between two scans, or their leaders are on hosts with more memory to divide. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10})
    void mapsThatTogetherExceedTheBudgetLeaveAnEmptyMapTheSmallestShare(int full) {
        List<Usage> maps = equalMaps(full * LIMIT * 3 / 4, full);
        maps.add(withDefaultQuota(0, Usage.UNLIMITED));

        fill(EMPTY, maps, full);

        assertThat(maps.get(full).quotaBytes()).isGreaterThanOrEqualTo(LIMIT / 64 / maps.size());
    }

    @Test
    void creatingAndFillingGroupsOneByOneEndsNearFiveQuartersOfTheBudget() {
        long limit = 1 << 30;
        MapBudget budget = MapBudget.of(limit);
        List<Usage> maps = equalMaps(limit, ONE_MAP);

        while (maps.size() < 100) {
            maps.add(withDefaultQuota(0, Usage.UNLIMITED));
            budget = fill(budget, maps, maps.size());
        }

        assertThat(budget.totalBytes()).isLessThan(limit * 13 / 10);
        assertThat(budget.shareBytes()).isPositive();
    }

    @Test
    void creatingOrDeletingOneOfManyGroupsRewritesNoOtherSmallQuota() {
        long limit = 1 << 30;
        List<Usage> maps = oneAmongEmptyMaps(withDefaultQuota(limit, limit), 1_000);
        MapBudget budget = fill(MapBudget.of(limit), maps, 1);

        for (int count : List.of(999, 1_001)) {
            MapBudget changed = budget.next(oneAmongEmptyMaps(maps.get(0), count), NO_GROWTH);
            assertThat(changed.correction(maps.get(1))).isEmpty();
        }
    }

    private static List<Usage> oneAmongEmptyMaps(Usage first, int count) {
        List<Usage> maps = equalMaps(0, count);
        maps.set(0, first);
        return maps;
    }

    /** In each round, the quotas are corrected, and the first {@code greedy} maps grow to theirs. */
    private static MapBudget fill(MapBudget initial, List<Usage> maps, int greedy) {
        MapBudget budget = initial;
        for (int round = 0; round < 100; round++) {
            budget = budget.next(maps, NO_GROWTH);
            for (int i = 0; i < maps.size(); i++) {
                Usage map = maps.get(i);
                long quota = budget.correction(map).orElse(map.quotaBytes());
                long bytes = i < greedy ? Math.max(quota, map.bytes()) : map.bytes();
                maps.set(i, new Usage(bytes, quota, map.isDefaultQuota()));
            }
        }
        return budget;
    }
}
