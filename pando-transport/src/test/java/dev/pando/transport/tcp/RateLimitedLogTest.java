package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.tcp.RateLimitedLog.Topic;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RateLimitedLogTest {
    private static final long SECOND = 1_000_000_000;

    private final RateLimitedLog log = new RateLimitedLog();

    @Test
    void logIntervalDoublesUpToOneHour() {
        List<Long> logged = new ArrayList<>();
        for (long second = 1; second <= 86_400; second++) {
            if (log.isDue(Topic.REJECTED, second * SECOND)) {
                logged.add(second);
            }
        }
        assertThat(logged).startsWith(1L, 11L, 31L, 71L, 151L, 311L, 631L, 1_271L, 2_551L, 5_111L, 8_711L, 12_311L);
        assertThat(logged).hasSize(32);
    }

    @Test
    void logIntervalResetsAfterAQuietPeriod() {
        assertThat(log.isDue(Topic.REJECTED, SECOND)).isTrue();
        assertThat(log.isDue(Topic.REJECTED, 2 * SECOND)).isFalse();
        assertThat(log.isDue(Topic.FOREIGN_PROTOCOL, 2 * SECOND)).isTrue();
        assertThat(log.isDue(Topic.REJECTED, 12 * SECOND)).isTrue();
        assertThat(log.isDue(Topic.REJECTED, 22 * SECOND))
                .as("the interval has grown to 20 s")
                .isFalse();
        assertThat(log.isDue(Topic.REJECTED, 100 * SECOND)).isTrue();
        assertThat(log.isDue(Topic.REJECTED, 110 * SECOND))
                .as("the interval is 10 s again")
                .isTrue();
    }
}
