package dev.pando.storage.wal.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LargeWriteDetectorTest {
    private final LargeWriteDetector haste = new LargeWriteDetector(3_000);

    @Test
    void it_begins_with_much_and_lasts_down_to_a_third_of_that() {
        assertThat(isGreatAfter(64, 2_999)).isFalse();
        assertThat(isGreatAfter(64, 3_000)).isTrue();
        assertThat(isGreatAfter(64, 1_000)).isTrue();
        assertThat(isGreatAfter(64, 999)).isFalse();
        assertThat(isGreatAfter(64, 1_000)).isFalse();
    }

    /** A member that catches up writes many files with fewer syncs than are looked at as a rule. */
    @Test
    void a_few_large_syncs_are_enough() {
        assertThat(isGreatAfter(1, 96_000)).isFalse();
        assertThat(isGreatAfter(1, 96_000)).isTrue();
    }

    private boolean isGreatAfter(int syncs, long bytesEach) {
        for (int i = 0; i < syncs; i++) {
            haste.synced(bytesEach);
        }
        return haste.areWritesLarge();
    }
}
