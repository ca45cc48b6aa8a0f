package dev.pando.http.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Concurrent reads of earlier entries share one memory budget. */
class ReadBudgetTest {
    private final ReadBudget budget = new ReadBudget(100);

    @Test
    void reservationsAboveTheBudgetWaitInOrder() {
        assertThat(budget.reserve(60)).isCompleted();
        CompletableFuture<Void> large = budget.reserve(70);
        CompletableFuture<Void> small = budget.reserve(30);
        assertThat(large).isNotDone();
        assertThat(small).as("a reservation behind a waiting one").isNotDone();

        budget.release(30);
        assertThat(large).isCompleted();
        assertThat(small).isNotDone();
        budget.release(30);
        assertThat(small).isCompleted();
    }

    @Test
    void abandonedReservationUsesNoBudget() {
        assertThat(budget.reserve(100)).isCompleted();
        budget.reserve(100).completeExceptionally(new IllegalStateException("It took too long."));
        CompletableFuture<Void> next = budget.reserve(100);

        budget.release(100);
        assertThat(next).isCompleted();
    }

    @Test
    void oneChunkOfTheLargestEntriesAlwaysFits() {
        assertThat(new ReadBudget().reserve(ReadBudget.maxChunkBytes(64 << 20))).isCompleted();
    }
}
