package dev.pando.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The back-off of a failing task. {@code WhileLeaderTest} covers its threads. */
final class TaskRunTest {
    @Test
    void backoffDoublesUpToThirtySeconds() {
        LongStream delaysMs = LongStream.iterate(0, previousMs -> TaskRun.nextBackoffMs(previousMs, 5));

        assertThat(delaysMs.skip(1).limit(11).toArray())
                .containsExactly(100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600, 30_000, 30_000);
    }

    @Test
    void backoffStartsOverAfterALongAttempt() {
        assertThat(TaskRun.nextBackoffMs(6_400, 30_000)).isEqualTo(100);
    }
}
