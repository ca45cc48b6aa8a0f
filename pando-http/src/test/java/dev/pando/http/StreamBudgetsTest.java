package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.limit.SharedBudget;
import org.junit.jupiter.api.Test;

final class StreamBudgetsTest {
    @Test
    void aChangeCountsOnceUntilItsLastWatchReleasesIt() {
        WatchBudget budget = new WatchBudget(10_000);
        byte[] change = new byte[1_000];
        budget.hold(change);
        budget.hold(change);
        assertThat(budget.freeBytes()).isEqualTo(9_000 - 2 * WatchBudget.REFERENCE_BYTES);

        budget.release(change);
        assertThat(budget.freeBytes()).isEqualTo(9_000 - WatchBudget.REFERENCE_BYTES);

        budget.release(change);
        assertThat(budget.freeBytes()).isEqualTo(10_000);
    }

    @Test
    void aTailTakesHalfOfTheFreeBudgetAndReturnsIt() {
        SharedBudget budget = new SharedBudget(100_000);
        RecentLines lines = new RecentLines(Runnable::run, 1_000, 1 << 20, budget);
        for (int i = 0; i < 200; i++) {
            lines.add(new byte[1_000], new byte[0]);
        }
        assertThat(budget.freeBytes()).isBetween(50_000L, 52_000L);

        lines.restart(0);
        assertThat(budget.freeBytes()).isEqualTo(100_000);
    }
}
