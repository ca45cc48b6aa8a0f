package dev.pando.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class HeartbeatTest {
    private final Timers timers = new Timers();
    private final Heartbeat heartbeat = new Heartbeat(timers, /* leaseNanos= */ 4_000);
    private int touches;

    private void beat(int times) {
        for (int i = 0; i < times; i++) {
            timers.due.remove().run();
        }
    }

    @Test
    void statementWithoutProgressKeepsTheLockForTwelveLeases() {
        heartbeat.start(() -> touches++);

        beat(100);

        assertThat(touches).isEqualTo(48);
    }

    @Test
    void progressKeepsTheLockForAnyTime() {
        heartbeat.start(() -> touches++);

        for (int i = 0; i < 10; i++) {
            beat(40);
            heartbeat.noteProgress();
        }

        assertThat(touches).isEqualTo(400);
    }

    @Test
    void shortStatementsShareOneTimerThatEndsAfterThem() {
        for (int i = 0; i < 10; i++) {
            heartbeat.start(() -> touches++);
            heartbeat.stop();
        }

        beat(1);

        assertThat(touches).isZero();
        assertThat(timers.due).isEmpty();
    }

    private static final class Timers implements DriverEnvironment {
        final Queue<Runnable> due = new ArrayDeque<>();

        @Override
        public void start(String name, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            due.add(task);
        }

        @Override
        public long nowNanos() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long dateMs() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long randomLong() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void park(long nanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void unpark(Thread thread) {
            throw new UnsupportedOperationException();
        }
    }
}
