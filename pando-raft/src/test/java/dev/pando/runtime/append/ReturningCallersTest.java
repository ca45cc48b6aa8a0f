package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReturningCallersTest {
    private final ManualLoop loop = new ManualLoop();
    private final ReturningCallers returning = new ReturningCallers(loop);
    private final long startNanos = loop.nanoTime();

    /** How long after the start each batch began, in microseconds. */
    private final List<Long> begun = new ArrayList<>();

    private void awaitAfterBatchOf(int commands) {
        returning.batchAppended(commands);
        returning.await(() -> begun.add((loop.nanoTime() - startNanos) / 1_000));
    }

    private void advance(long micros) {
        loop.runUntil(loop.nanoTime() + micros * 1_000);
    }

    @Test
    void batchAfterASmallOneDoesNotWait() {
        awaitAfterBatchOf(31);

        assertThat(begun).containsExactly(0L);
    }

    @Test
    void batchBeginsOnceWhenTheLastCallerReturns() {
        awaitAfterBatchOf(100);
        returning.arrived(99);
        advance(50);
        returning.arrived(1);
        returning.arrived(1);
        advance(10_000);

        assertThat(begun).containsExactly(50L);
    }

    @Test
    void waitForAbsentCallersGrowsWithTheirNumberUpToTwoMilliseconds() {
        awaitAfterBatchOf(100);
        advance(10_000);
        awaitAfterBatchOf(1_000);
        advance(10_000);

        assertThat(begun).containsExactly(800L, 12_000L);
    }

    @Test
    void changeOfLeaderDropsTheWaitingBatch() {
        awaitAfterBatchOf(100);
        returning.clear();
        returning.arrived(100);
        advance(10_000);

        assertThat(begun).isEmpty();
    }
}
