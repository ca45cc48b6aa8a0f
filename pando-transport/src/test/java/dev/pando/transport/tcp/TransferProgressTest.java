package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TransferProgressTest {
    private static long countAfterKeepalivesAt(long... millis) {
        TransferProgress progress = new TransferProgress(Duration.ofSeconds(2), 0);
        LongStream.of(millis).forEach(ms -> progress.onKeepalive(ms * 1_000_000));
        return progress.count();
    }

    @Test
    void theKeepalivesOfAnIdlePeerAreNoProgress() {
        assertThat(countAfterKeepalivesAt(1000, 2000, 4000)).isZero();
    }

    @Test
    void keepalivesInQuickSuccessionAreProgress() {
        assertThat(countAfterKeepalivesAt(1000, 1010, 1020)).isEqualTo(2);
    }
}
