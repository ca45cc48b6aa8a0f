package dev.pando.cli.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class GapTrackerTest {
    private final GapTracker gaps = new GapTracker();

    @Test
    void thereIsNoneBeforeAnythingWasSubmitted() {
        assertThat(gaps.longest()).isZero();
    }

    @Test
    void timeCountsFromTheLastAnswerOrFromTheFirstThatWaitsAfterIt() {
        gaps.submitted(100);
        gaps.submitted(110);
        gaps.acknowledged(130); // 30 since the first
        gaps.acknowledged(150); // 20 since the last answer
        gaps.submitted(1000); // nobody waited before
        gaps.acknowledged(1025);

        assertThat(gaps.longest()).isEqualTo(Duration.ofNanos(30));
    }

    @Test
    void whoComesLaterDoesNotMakeItShorter() {
        gaps.submitted(100);
        gaps.submitted(190);
        gaps.acknowledged(200);

        assertThat(gaps.longest()).isEqualTo(Duration.ofNanos(100));
    }
}
