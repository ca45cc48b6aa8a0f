package dev.pando.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A <i>rejection</i> is a connection attempt that fails quickly, as it does if no process listens. */
final class DownDetectorTest {
    private static final long TERM = 4;

    private final DownDetector detector = new DownDetector();

    private void reject(long term) {
        detector.onFailedAttempt(TimeUnit.MILLISECONDS.toNanos(1), term);
    }

    @Test
    void memberIsDownFromItsSecondRejectionUntilItConnects() {
        reject(TERM);
        assertThat(detector.isDownIn(TERM)).isFalse();

        reject(TERM);
        assertThat(detector.isDownIn(TERM)).isTrue();

        detector.onConnected();
        reject(TERM);
        assertThat(detector.isDownIn(TERM)).isFalse();
    }

    @Test
    void attemptsThatTimeOutAreNoEvidence() {
        for (int i = 0; i < 10; i++) {
            detector.onFailedAttempt(TimeUnit.SECONDS.toNanos(3), TERM);
        }

        assertThat(detector.isDownIn(TERM)).isFalse();
    }

    @Test
    void laterTermNeedsOneRejectionOfItsOwn() {
        reject(TERM);
        reject(TERM);
        assertThat(detector.isDownIn(TERM + 1)).isFalse();
        assertThat(detector.wasDownBefore(TERM + 1)).isTrue();

        reject(TERM + 1);
        assertThat(detector.isDownIn(TERM + 1)).isTrue();
        assertThat(detector.wasDownBefore(TERM + 1)).isFalse();
    }
}
