package dev.pando.http.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.limit.SharedBudget;
import org.junit.jupiter.api.Test;

/** How the buffers of map watches and of the log's tail (its most recent entries) count against memory budgets. */
final class StreamBudgetsTest {
    private static final int WATCH_BUDGET_BYTES = 10_000;
    private static final int TAIL_BUDGET_BYTES = 100_000;
    private static final int ITEM_BYTES = 1_000;

    @Test
    void aChangeCountsOnceUntilItsLastWatchReleasesIt() {
        WatchBudget budget = new WatchBudget(WATCH_BUDGET_BYTES);
        byte[] change = new byte[ITEM_BYTES];
        budget.hold(change);
        budget.hold(change);
        assertThat(budget.freeBytes()).isEqualTo(WATCH_BUDGET_BYTES - change.length - 2 * WatchBudget.REFERENCE_BYTES);

        budget.release(change);
        assertThat(budget.freeBytes()).isEqualTo(WATCH_BUDGET_BYTES - change.length - WatchBudget.REFERENCE_BYTES);

        budget.release(change);
        assertThat(budget.freeBytes()).isEqualTo(WATCH_BUDGET_BYTES);
    }

    @Test
    void aTailTakesHalfOfTheFreeBudgetAndReturnsIt() {
        SharedBudget budget = new SharedBudget(TAIL_BUDGET_BYTES);
        // The buffer's own limits are so high that only the shared budget restricts it.
        int maxLines = 1_000;
        int maxBytes = 1 << 20;
        RecentLines lines = new RecentLines(Runnable::run, maxLines, maxBytes, budget);

        int linesForTwiceTheBudget = 2 * TAIL_BUDGET_BYTES / ITEM_BYTES;
        for (int i = 0; i < linesForTwiceTheBudget; i++) {
            lines.add(new byte[ITEM_BYTES], new byte[0]);
        }
        long half = TAIL_BUDGET_BYTES / 2;
        assertThat(budget.freeBytes()).isBetween(half, half + 2 * ITEM_BYTES);

        lines.restart(0);
        assertThat(budget.freeBytes()).isEqualTo(TAIL_BUDGET_BYTES);
    }
}
