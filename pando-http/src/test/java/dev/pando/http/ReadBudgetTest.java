package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** However many read earlier entries, they take no more than there is room for. */
class ReadBudgetTest {
    private final ReadBudget room = new ReadBudget(100);

    @Test
    void whoFindsNoRoomWaitsInLine() {
        assertThat(room.reserve(60)).isCompleted();
        CompletableFuture<Void> large = room.reserve(70);
        CompletableFuture<Void> small = room.reserve(30);
        assertThat(large).isNotDone();
        assertThat(small).as("is not let in before the one that came first").isNotDone();

        room.release(30);
        assertThat(large).isCompleted();
        assertThat(small).isNotDone();
        room.release(30);
        assertThat(small).isCompleted();
    }

    @Test
    void whoWaitsNoLongerTakesNothing() {
        assertThat(room.reserve(100)).isCompleted();
        room.reserve(100).completeExceptionally(new IllegalStateException("It took too long."));
        CompletableFuture<Void> next = room.reserve(100);

        room.release(100);
        assertThat(next).isCompleted();
    }

    @Test
    void oneChunkOfTheLargestEntriesAlwaysFits() {
        assertThat(new ReadBudget().reserve(ReadBudget.maxChunkBytes(64 << 20))).isCompleted();
    }
}
