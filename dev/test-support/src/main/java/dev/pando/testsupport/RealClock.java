package dev.pando.testsupport;

import java.time.Duration;

/**
 * The timeouts of tests that run on the real clock. A busy host can stall any thread or fsync for a few seconds, and
 * such a stall must not change a test's result. A test that asserts how long something takes uses virtual time instead.
 */
public final class RealClock {
    /**
     * The election timeout of a member in a test. A test that needs another leader transfers leadership or closes the
     * current leader, instead of waiting for this timeout.
     */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

    /** How long a test waits for an event that must happen. Only a failing test waits this long. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** {@link #TIMEOUT} in milliseconds, for methods that take a number. */
    public static final int TIMEOUT_MS = (int) TIMEOUT.toMillis();

    private RealClock() {}
}
