package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class GapTrackerTest {
    private final GapTracker gaps = new GapTracker();

    @Test
    void longestGapIsInitiallyZero() {
        assertThat(gaps.longest()).isZero();
    }

    @Test
    void gapStartsAtTheLastAcknowledgementOrAtTheEndOfIdleTime() {
        gaps.submitted(100);
        gaps.submitted(110);
        gaps.acknowledged(130); // 30 since the first submission
        gaps.acknowledged(150); // 20 since the last acknowledgement
        gaps.submitted(1000); // no append was in flight
        gaps.acknowledged(1025);

        assertThat(gaps.longest()).isEqualTo(Duration.ofNanos(30));
    }

    @Test
    void laterSubmissionDoesNotShortenTheGap() {
        gaps.submitted(100);
        gaps.submitted(190);
        gaps.acknowledged(200);

        assertThat(gaps.longest()).isEqualTo(Duration.ofNanos(100));
    }
}
