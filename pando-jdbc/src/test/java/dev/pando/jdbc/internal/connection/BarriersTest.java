package dev.pando.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks which concurrent reads share a barrier, the request that makes a read linearizable. See {@link Barriers}. */
final class BarriersTest {
    private final List<CompletableFuture<String>> sent = new ArrayList<>();
    private final Barriers barriers = new Barriers(() -> {
        CompletableFuture<String> call = new CompletableFuture<>();
        sent.add(call);
        return call;
    });

    @Test
    void readsShareOnlyABarrierThatIsSentAfterTheyBegan() {
        CompletableFuture<Boolean> early = barriers.join();
        List<CompletableFuture<Boolean>> late =
                Stream.generate(barriers::join).limit(10_000).toList();

        sent.get(0).complete("");

        assertThat(early).isDone();
        assertThat(late).noneMatch(CompletableFuture::isDone);
        assertThat(sent).hasSize(2);
        sent.get(1).complete("");
        assertThat(late).allMatch(CompletableFuture::isDone);
    }

    @Test
    void failedBarrierFailsOnlyItsOwnReads() {
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Boolean> barrier = barriers.join();
            sent.get(i).completeExceptionally(new IllegalStateException());

            assertThat(barrier).isCompletedExceptionally();
        }
    }
}
