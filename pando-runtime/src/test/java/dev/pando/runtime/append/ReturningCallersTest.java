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
        commit(commands, /* micros= */ 0);
        await();
    }

    private void commit(int commands, long micros) {
        returning.batchAppended(commands);
        advance(micros);
        returning.batchCommitted();
    }

    private void await() {
        returning.await(() -> begun.add((loop.nanoTime() - startNanos) / 1_000));
    }

    private void advance(long micros) {
        loop.runUntil(loop.nanoTime() + micros * 1_000);
    }

    @Test
    void batchAfterASmallAndFastOneDoesNotWait() {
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
    void waitForAbsentCallersGrowsWithTheirNumber() {
        awaitAfterBatchOf(100);
        advance(10_000);
        awaitAfterBatchOf(1_000);
        advance(10_000);

        assertThat(begun).containsExactly(800L, 18_000L);
    }

    @Test
    void changeOfLeaderDropsTheWaitingBatch() {
        awaitAfterBatchOf(100);
        returning.clear();
        returning.arrived(100);
        advance(10_000);

        assertThat(begun).isEmpty();
    }

    @Test
    void waitIsShorterThanTheLastCommitAndAtMostTenMilliseconds() {
        commit(2, 4_000);
        await();
        advance(6_000);
        commit(2, 100_000);
        await();
        advance(100_000);
        assertThat(begun).containsExactly(7_000L, 120_000L);
    }

    @Test
    void commandsThatArriveDuringTheCommitAreOfOtherCallers() {
        returning.batchAppended(8);
        returning.arrived(8);
        advance(4_000);
        returning.batchCommitted();
        await();
        advance(500);
        returning.arrived(8);
        assertThat(begun).containsExactly(4_500L);
    }

    @Test
    void commandLongAfterTheLastCommitDoesNotWait() {
        commit(8, 4_000);
        advance(11_000);
        returning.arrived(1);
        await();
        assertThat(begun).containsExactly(15_000L);
    }

    @Test
    void independentCallersRarelyWait() {
        for (int batch = 0; batch < 500; batch++) {
            commit(8, 4_000);
            await();
            advance(6_000);
        }
        assertThat(begun).filteredOn(micros -> micros % 10_000 != 4_000).hasSize(4);
    }
}
