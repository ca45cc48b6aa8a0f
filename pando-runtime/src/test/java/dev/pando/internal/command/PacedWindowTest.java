package dev.pando.internal.command;

import static dev.pando.internal.command.PacedWindow.INITIAL_COMMANDS;
import static dev.pando.internal.command.PacedWindow.LOWEST_COMMANDS;
import static dev.pando.internal.command.PacedWindow.MAX_COMMANDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The session has an endless backlog, unless a test says otherwise. */
final class PacedWindowTest {
    private final PacedWindow window = new PacedWindow(MAX_COMMANDS);
    private long nowNanos = TimeUnit.HOURS.toNanos(1);
    private int inFlight;

    private int fill() {
        while (window.admits(inFlight, nowNanos)) {
            inFlight++;
        }
        return inFlight;
    }

    private void completeAfter(long ms, int commands) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(ms);
        for (int i = 0; i < commands; i++) {
            window.completed(nowNanos);
            inFlight--;
        }
    }

    /** Returns the most commands that were in flight in the second half. */
    private int runHandlers(long ms, int count) {
        int most = 0;
        for (int i = 0; i < count; i++) {
            int sent = fill();
            most = i < count / 2 ? 0 : Math.max(most, sent);
            completeAfter(ms, 1);
        }
        return most;
    }

    @Test
    void commandsInFlightTakeAboutOnePeriod() {
        assertThat(runHandlers(50, 100)).isBetween(10, 11);
    }

    @Test
    void limitFallsWhenQuickHandlersBecomeSlow() {
        assertThat(runHandlers(1, 2_000)).isEqualTo(MAX_COMMANDS);
        assertThat(runHandlers(400, 600)).isEqualTo(LOWEST_COMMANDS);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 300, 600, 3_000})
    void slowCommitsDoNotKeepTheLimitLow(long commitMs) {
        for (int round = 0; round < 10; round++) {
            completeAfter(commitMs, fill());
        }

        assertThat(fill()).isEqualTo(MAX_COMMANDS);
    }

    @Test
    void sessionSendsLittleWhileNothingCompletes() {
        runHandlers(1, 2_000);
        completeAfter(1, inFlight - 1);
        completeAfter(1_000, 0);

        assertThat(fill()).isEqualTo(INITIAL_COMMANDS);
    }

    @Test
    void loneCallerDoesNotRaiseTheLimit() {
        for (int call = 0; call < 1_000; call++) {
            assertThat(window.admits(inFlight++, nowNanos)).isTrue();
            completeAfter(1, 1);
        }

        assertThat(fill()).isEqualTo(INITIAL_COMMANDS);
    }
}
