package dev.pando.jdbc.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProgressTest {
    private long nowNanos;
    private final Progress progress = new Progress(() -> nowNanos);

    private boolean changesDuring(long nanos) {
        long before = progress.value();
        nowNanos += nanos;
        return progress.value() != before;
    }

    @Test
    void timeCountsAsProgressOnlyWithinAnAllowance() {
        assertThat(changesDuring(10)).isFalse();

        progress.allow(100);

        assertThat(changesDuring(50)).isTrue();
        assertThat(changesDuring(50)).isTrue();
        assertThat(changesDuring(50)).isFalse();
    }

    @Test
    void allowanceEndsWithItsWork() {
        progress.allow(100);

        progress.endAllowance();

        assertThat(changesDuring(10)).isFalse();
    }
}
