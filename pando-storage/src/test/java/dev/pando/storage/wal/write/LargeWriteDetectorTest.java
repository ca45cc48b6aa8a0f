package dev.pando.storage.wal.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LargeWriteDetectorTest {
    private final LargeWriteDetector detector = new LargeWriteDetector(3_000);

    @Test
    void writes_count_as_large_from_the_threshold_until_below_a_third_of_it() {
        assertThat(isLargeAfter(64, 2_999)).isFalse();
        assertThat(isLargeAfter(64, 3_000)).isTrue();
        assertThat(isLargeAfter(64, 1_000)).isTrue();
        assertThat(isLargeAfter(64, 999)).isFalse();
        assertThat(isLargeAfter(64, 1_000)).isFalse();
    }

    /** A member that catches up writes many segments with fewer syncs than the usual sample size. */
    @Test
    void two_very_large_syncs_are_detected_before_the_sample_is_full() {
        assertThat(isLargeAfter(1, 96_000)).isFalse();
        assertThat(isLargeAfter(1, 96_000)).isTrue();
    }

    private boolean isLargeAfter(int syncs, long bytesEach) {
        for (int i = 0; i < syncs; i++) {
            detector.synced(bytesEach);
        }
        return detector.areWritesLarge();
    }
}
