package dev.pando.testkit.machine;

import java.util.concurrent.locks.LockSupport;

/**
 * Waits for the real clock to change. Two replays of a log can fit in one millisecond, and would then agree although
 * the state machine reads the clock. The time itself never influences a simulation.
 */
final class WallClock {
    private static final long POLL_NANOS = 500_000;

    private final long startMs = System.currentTimeMillis();

    /** Returns once the clock shows another millisecond than when this object was created. */
    void awaitAnotherMillisecond() {
        awaitAnother(1);
    }

    /** Returns once the clock shows another second than when this object was created. */
    void awaitAnotherSecond() {
        awaitAnother(1_000);
    }

    private void awaitAnother(long unitMs) {
        while (System.currentTimeMillis() / unitMs == startMs / unitMs) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
