package dev.pando.runtime.peer;

import dev.pando.transport.retry.Backoff;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Defines the back-off for redialling a lost peer. It also derives how long an empty member must listen before it
 * bootstraps, to notice a running cluster that still lists its address. Stateless.
 */
public final class Redial {
    /**
     * A member backs off for at most one election timeout, and every other attempt goes to the peer's own address. The
     * remaining half is for the connections.
     */
    private static final double ELECTION_TIMEOUTS = 2.5;

    /** A failed attempt on loopback is cheap and ends at once. */
    private static final long MAX_LOOPBACK_BACKOFF_NANOS = 250_000_000;

    /** Also covers one back-off of a member of 0.7 with the default election timeout. */
    private static final long MAX_LOOPBACK_LISTEN_NANOS = 1_100_000_000;

    private Redial() {}

    /** @param isLoopback whether the members reach each other over the loopback interface */
    public static Backoff backoff(int electionTimeoutMs, boolean isLoopback, long seed) {
        long timeoutNanos = electionTimeoutMs * 1_000_000L;
        long maxNanos = isLoopback ? Math.min(timeoutNanos, MAX_LOOPBACK_BACKOFF_NANOS) : timeoutNanos;
        long minNanos = Math.min(timeoutNanos / 20, maxNanos);
        return new Backoff(Duration.ofNanos(minNanos), Duration.ofNanos(maxNanos), new SplittableRandom(seed));
    }

    /** Returns the time within which a running member dials a peer that it has lost. */
    public static long listenNanos(int electionTimeoutMs, boolean isLoopback) {
        long nanos = (long) (ELECTION_TIMEOUTS * electionTimeoutMs * 1_000_000);
        return isLoopback ? Math.min(nanos, MAX_LOOPBACK_LISTEN_NANOS) : nanos;
    }
}
