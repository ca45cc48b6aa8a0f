package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.slf4j.event.Level.DEBUG;
import static org.slf4j.event.Level.ERROR;
import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import dev.pando.runtime.env.ReplicaLogLimiter.Summary;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

final class ReplicaLogLimiterTest {
    private final ReplicaLogLimiter limiter = new ReplicaLogLimiter();

    private List<Level> log(Level level, String kind, int times) {
        return IntStream.range(0, times)
                .mapToObj(i -> limiter.admit(level, kind, () -> kind + i))
                .toList();
    }

    @Test
    void eachKindAndLevelIsLimitedInEachPeriod() {
        for (int period = 0; period < 2; period++) {
            assertThat(log(WARN, "a", 7)).containsExactly(WARN, WARN, WARN, WARN, WARN, DEBUG, DEBUG);
            assertThat(log(INFO, "a", 6)).containsExactly(INFO, INFO, INFO, INFO, INFO, DEBUG);
            assertThat(log(WARN, "b", 5)).containsOnly(WARN);

            assertThat(limiter.endPeriod()).containsExactly(new Summary(WARN, 2, "a5"), new Summary(INFO, 1, "a5"));
        }
    }

    @Test
    void errorsAreNotLimited() {
        assertThat(log(ERROR, "a", 100)).containsOnly(ERROR);
        assertThat(limiter.endPeriod()).isEmpty();
    }
}
