package dev.pando.internal.command;

import static dev.pando.internal.command.PacedWindow.MAX_COMMANDS;
import static dev.pando.internal.command.PacedWindow.MIN_COMMANDS;
import static dev.pando.internal.command.PacedWindow.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PacedWindowTest {
    private final PacedWindow window = new PacedWindow(PacedWindow.MAX_COMMANDS);

    private int fill(long nowNanos) {
        return (int) IntStream.range(0, 10_000)
                .takeWhile(inFlight -> window.admits(inFlight, nowNanos))
                .count();
    }

    private void complete(int commands) {
        IntStream.range(0, commands).forEach(command -> window.completed());
    }

    @Test
    void limitGrowsUnderABacklogAndFallsToWhatOnePeriodCompletes() {
        assertThat(fill(0)).isEqualTo(MIN_COMMANDS);
        complete(1_000);
        assertThat(fill(PERIOD_NANOS)).isEqualTo(MAX_COMMANDS);
        complete(10);
        assertThat(fill(2 * PERIOD_NANOS)).isEqualTo(10);
        assertThat(fill(3 * PERIOD_NANOS)).isEqualTo(MIN_COMMANDS);
    }

    @Test
    void loneCallerDoesNotRaiseTheLimit() {
        assertThat(window.admits(0, 0)).isTrue();
        complete(1_000);
        assertThat(fill(0)).isEqualTo(MIN_COMMANDS);
    }
}
