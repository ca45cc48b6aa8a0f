package dev.pando.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.retry.Backoff;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RedialTest {
    @ParameterizedTest
    @CsvSource({"100, true", "1000, true", "60000, true", "1000, false", "60000, false"})
    void anEmptyMemberListensForLongerThanTwoBackoffs(int electionTimeoutMs, boolean isLoopback) {
        Backoff backoff = Redial.backoff(electionTimeoutMs, isLoopback, /* seed= */ 1);

        long longestNanos =
                LongStream.generate(backoff::nextDelayNanos).limit(1_000).max().orElseThrow();

        assertThat(Redial.listenNanos(electionTimeoutMs, isLoopback)).isGreaterThan(2 * longestNanos);
    }

    @Test
    void theWaitOnLoopbackIsShortButCoversTheDefaultBackoffOfEarlierReleases() {
        assertThat(Redial.listenNanos(1_000, /* isLoopback= */ true)).isEqualTo(1_100_000_000);
        assertThat(Redial.listenNanos(5_000, /* isLoopback= */ true)).isEqualTo(1_100_000_000);
    }
}
