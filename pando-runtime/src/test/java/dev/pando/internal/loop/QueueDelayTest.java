package dev.pando.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class QueueDelayTest {
    private static final long US = 1_000;
    private static final long MS = 1_000_000;
    private static final long USUAL = 500 * US;

    private final QueueDelay delay = new QueueDelay();
    private long nowNanos;

    private void turns(int count, long intervalNanos, long waitedNanos) {
        for (int i = 0; i < count; i++) {
            nowNanos += intervalNanos;
            delay.record(nowNanos - waitedNanos, nowNanos);
        }
    }

    @Test
    void theTimeToWakeAThreadChangesNothing() {
        turns(10_000, MS, 100 * US);
        assertThat(delay.batchingDelayNanos(USUAL)).isEqualTo(USUAL);
    }

    @Test
    void theDelayGrowsWithTheQueueUpToALimit() {
        turns(5_000, 20 * US, 2_100 * US);
        assertThat(delay.batchingDelayNanos(USUAL)).isBetween(31 * MS, 32 * MS);
        turns(5_000, 20 * US, 1_000 * MS);
        assertThat(delay.batchingDelayNanos(USUAL)).isEqualTo(100 * MS);
    }

    @Test
    void onePauseDoesNotMakeAPoolBusy() {
        turns(1_000, MS, 50 * US);
        turns(1, 2_000 * MS, 2_000 * MS);
        assertThat(delay.batchingDelayNanos(0)).isLessThan(QueueDelay.BUSY_BATCHING_DELAY_NANOS);
    }

    @Test
    void aLoadIsForgottenWithinASecondOfItsEnd() {
        turns(5_000, 20 * US, 50 * MS);
        turns(20, 50 * MS, 0);
        assertThat(delay.batchingDelayNanos(USUAL)).isEqualTo(USUAL);
    }
}
