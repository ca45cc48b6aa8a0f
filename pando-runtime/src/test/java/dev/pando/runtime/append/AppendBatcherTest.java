package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.internal.command.AppendBatcher;
import dev.pando.internal.command.AppendBurst;
import dev.pando.runtime.ManualLoop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a node proposes its callers' appends, and how long it waits to batch them. */
class AppendBatcherTest {
    private static final long US = 1_000;

    private final ManualLoop loop = new ManualLoop();

    /** The size of each proposed batch and its time in microseconds. */
    private final List<String> proposed = new ArrayList<>();

    private final AppendBatcher<PendingAppend<?>> batcher =
            new AppendBatcher<>(loop, appends -> proposed.add(appends.size() + " at " + loop.nanoTime() / US));

    private static PendingPayload pending() {
        return new PendingPayload(new PendingBytesLimiter(1), new byte[1]);
    }

    /** Completes some appends now, then adds one append at each of the given offsets in microseconds. */
    private void round(int completed, int... offsetsUs) {
        long now = loop.nanoTime();
        batcher.completing(completed);
        for (int us : offsetsUs) {
            loop.runUntil(now + us * US);
            assertThat(batcher.add(pending())).isTrue();
            loop.runUntil(now + us * US);
        }
    }

    @Test
    void loneAppendIsProposedImmediately() {
        round(0, 5);
        round(1, 5);
        assertThat(proposed).containsExactly("1 at 5", "1 at 10");
    }

    @Test
    void burstIsProposedAsOneBatchAtItsEnd() {
        AppendBurst.run(() -> round(0, 5, 10, 20));
        loop.runUntil(20 * US);
        assertThat(proposed).containsExactly("3 at 20");
    }

    @Test
    void failedBurstDelaysNeitherItsOwnAppendsNorLaterOnes() {
        Runnable failing = () -> {
            round(0, 5);
            throw new IllegalStateException();
        };
        assertThatIllegalStateException().isThrownBy(() -> AppendBurst.run(failing));
        loop.runUntil(7 * US);
        round(1, 3);
        assertThat(proposed).containsExactly("1 at 5", "1 at 10");
    }

    @Test
    void appendsWaitForTheBatchInFlight() {
        round(0, 5, 10, 20, 90);
        batcher.completing(1); // its caller's next append joins the waiting ones
        loop.runUntil(100 * US);
        batcher.add(pending());
        loop.runUntil(100 * US);
        assertThat(proposed).containsExactly("1 at 5", "4 at 100");
    }

    @Test
    void waitForTheBatchInFlightIsBounded() {
        round(0, 5, 10, 20);
        loop.runUntil(10_000 * US);
        assertThat(proposed).containsExactly("1 at 5", "2 at 505");
    }

    @Test
    void busyHostBatchesLongerButDoesNotDelayALoneAppend() {
        loop.setBatchingDelayNanos(40_000 * US);
        round(0, 5, 10, 20_000);
        round(1, 15_000);
        round(0, 100);
        loop.runUntil(200_000 * US);
        assertThat(proposed).containsExactly("1 at 5", "3 at 35000", "1 at 75000");
    }

    @Test
    void successiveCompletionsDoNotExtendTheWait() {
        round(0, 5, 10);
        for (int us = 400; us <= 4_000; us += 400) {
            batcher.completing(1);
            loop.runUntil(us * US);
        }
        assertThat(proposed).containsExactly("1 at 5", "1 at 510");
    }

    @Test
    void fullBatchDoesNotWaitForTheBatchInFlight() {
        round(0, 5);
        int[] all = new int[258];
        Arrays.fill(all, 1);
        round(0, all);
        assertThat(proposed).containsExactly("1 at 5", "256 at 6");
    }

    @Test
    void callersOfOneBatchAreBatchedTogetherAgain() {
        round(4, 10, 20, 90, 150);
        round(4, 10, 20, 90, 150);
        assertThat(proposed).containsExactly("4 at 150", "4 at 300");
    }

    @Test
    void callersOfSeparateBatchesMergeIntoOne() {
        round(3, 10);
        round(2, 10, 20, 30, 40); // while two of the three are still awaited
        assertThat(proposed).containsExactly("5 at 50");
    }

    @Test
    void waitForReturningCallersIsBounded() {
        round(4, 10, 50);
        loop.runUntil(10_000 * US);
        assertThat(proposed).containsExactly("2 at 500");
    }

    @Test
    void waitForManyReturningCallersGrowsWithTheirNumber() {
        round(100, 10, 700);
        loop.runUntil(10_000 * US);

        assertThat(proposed).containsExactly("2 at 800");
    }

    @Test
    void waitForReturningCallersStopsGrowingAtAFullBatch() {
        round(4_096, 10);
        loop.runUntil(100_000 * US);

        assertThat(proposed).containsExactly("1 at 2048");
    }

    @Test
    void appendAfterTheWaitHasExpiredIsProposedImmediately() {
        round(4, 2_000);
        assertThat(proposed).containsExactly("1 at 2000");
    }

    @Test
    void waitingBacksOffIfCallersDoNotReturn() {
        List<Integer> roundsThatWaited = new ArrayList<>();
        for (int round = 1; round <= 200; round++) {
            proposed.clear();
            round(4, 10);
            if (proposed.isEmpty()) {
                roundsThatWaited.add(round);
            }
            loop.runUntil(loop.nanoTime() + 1_000 * US);
        }
        assertThat(roundsThatWaited).containsExactly(1, 3, 7, 15, 31, 63, 127, 191);
    }

    @Test
    void lateCallerAlsoCausesABackOff() {
        round(4, 600);
        loop.runUntil(10_000 * US);
        proposed.clear();
        round(4, 10); // no wait, because the previous wait timed out
        assertThat(proposed).containsExactly("1 at 10010");
    }

    @Test
    void fullBatchDoesNotWaitForTheRemainingCallers() {
        int[] all = new int[400];
        for (int i = 0; i < all.length; i++) {
            all[i] = i;
        }
        round(400, all);
        assertThat(proposed.get(0)).isEqualTo("256 at 255");
    }

    @Test
    void flushProposesWaitingAppendsImmediately() {
        round(4, 10, 20);
        batcher.flush();
        loop.runUntil(10_000 * US);
        assertThat(proposed).containsExactly("2 at 20");
    }

    @Test
    void closeReturnsWaitingAppendsAndRejectsNewOnes() {
        round(4, 10, 20);
        assertThat(batcher.close()).hasSize(2);
        assertThat(batcher.add(pending())).isFalse();
        loop.runUntil(10_000 * US);
        assertThat(proposed).isEmpty();
    }

    @Test
    void loneAppendSetsNoTimerUntilAnotherWaitsBehindIt() {
        round(0, 5);
        assertThat(loop.timers()).isZero();

        round(0, 100);
        assertThat(loop.timers()).isOne();
    }

    @Test
    void appendAfterALoneAppendsDeadlineIsProposedImmediately() {
        round(0, 5, 600);

        assertThat(proposed).containsExactly("1 at 5", "1 at 600");
    }
}
