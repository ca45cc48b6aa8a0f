package dev.pando.internal.command;

import dev.pando.internal.format.RejectionMarks;
import java.util.concurrent.TimeUnit;

/**
 * Decides which queued commands are <em>late</em>: they cannot complete before their callers' timeouts. A sender and
 * the leader each have one for their own queue, and apply it on their event loop in periodic <em>sweeps</em>.
 *
 * <p>A handler's duration is unknown before it runs, so a prediction alone could reject calls that would succeed. The
 * rule therefore needs <em>proof</em>: some command has really waited for most of the call's timeout. A rejection with
 * proof starts an <em>overload</em>, which keeps the queue well below that timeout, so that admitted calls do not
 * complete at the last moment. An overload expires after a few timeouts, because its own rejections prove nothing.
 */
public final class OverloadRule {
    /** How often a backlog is examined. This interval also slows callers that retry a rejection immediately. */
    public static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    public static final String LATE = RejectionMarks.OVERLOAD
            + "it could not have completed before its timeout. The service is overloaded, so retry later.";
    public static final String GIVEN_UP = RejectionMarks.OVERLOAD + "its caller had stopped waiting.";

    /** The part of a call's timeout for which commands must have waited before the call is judged. */
    private static final double WAITED_SHARE = 0.75;

    /** The part of a call's remaining time that the queue may take. The rest is for errors and for the commit. */
    private static final double USABLE_SHARE = 0.9;

    /** The part of a call's timeout that the queue may take during an overload. */
    private static final double OVERLOAD_SHARE = 0.3;

    /** Equal timeouts arrive with slightly different values. */
    private static final double TIMEOUT_TOLERANCE = 1.1;

    private static final long MIN_OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** An overload ends if its last proof is older than this many timeouts. */
    private static final int PROOF_TIMEOUTS = 5;

    private static final int MIN_SAMPLES = 3;
    private static final int MAX_SAMPLES = 16;

    // The latest samples of the current backlog, in a ring.
    private final long[] sampleNanos = new long[MAX_SAMPLES];
    private final int[] sampleCommands = new int[MAX_SAMPLES];
    private long samples;

    /** The time that one command takes; 0 while that is unknown. */
    private double commandNanos;

    /** The longest timeout that the backlog is proven to be too long for; 0 if there is no overload. */
    private long defeatedTimeoutNanos;

    private long provenNanos;
    private long lastRejectionNanos;
    private long longestWaitNanos;
    private long nowNanos;

    /** Records that some commands have completed within a time, during all of which others waited. */
    public void sample(int commands, long nanos) {
        int slot = (int) (samples % MAX_SAMPLES);
        sampleNanos[slot] = nanos;
        sampleCommands[slot] = commands;
        samples++;
        if (samples >= MIN_SAMPLES) {
            commandNanos = meanWithoutSlowest();
        }
    }

    /** One stall, such as an election or an abandoned handler, says nothing about the commands that follow it. */
    private double meanWithoutSlowest() {
        int slowest = 0;
        long nanos = 0;
        long commands = 0;
        for (int i = 0; i < Math.min(samples, MAX_SAMPLES); i++) {
            nanos += sampleNanos[i];
            commands += sampleCommands[i];
            slowest = sampleNanos[i] > sampleNanos[slowest] ? i : slowest;
        }
        return (double) (nanos - sampleNanos[slowest]) / (commands - sampleCommands[slowest]);
    }

    /** Forgets the backlog, which has ended. */
    public void reset() {
        forgetRate();
        defeatedTimeoutNanos = 0;
    }

    void forgetRate() {
        samples = 0;
        commandNanos = 0;
    }

    /** Records proof that the backlog is too long for a timeout. */
    void defeated(long timeoutNanos, long atNanos) {
        defeatedTimeoutNanos = Math.max(defeatedTimeoutNanos, timeoutNanos);
        provenNanos = atNanos;
        lastRejectionNanos = atNanos;
    }

    boolean isOverloaded() {
        return defeatedTimeoutNanos > 0;
    }

    /** @param oldestWaitNanos for how long the backlog's oldest command has waited */
    public void beginSweep(long sweepNanos, long oldestWaitNanos) {
        nowNanos = sweepNanos;
        longestWaitNanos = oldestWaitNanos;
        boolean hasEnded = nowNanos - lastRejectionNanos > MIN_OVERLOAD_NANOS + 2 * commandNanos;
        boolean needsProof = (nowNanos - provenNanos) / PROOF_TIMEOUTS > defeatedTimeoutNanos;
        if (hasEnded || needsProof) {
            defeatedTimeoutNanos = 0;
        }
    }

    /**
     * Judges one command of a sweep. The caller must reject a late one.
     *
     * @param ahead how many commands that are not rejected run before it
     */
    public boolean judgeLate(int ahead, long waitedNanos, long timeoutNanos) {
        boolean isOverloaded = timeoutNanos <= defeatedTimeoutNanos * TIMEOUT_TOLERANCE;
        boolean hasProof = longestWaitNanos >= timeoutNanos * WAITED_SHARE;
        if (commandNanos == 0 || !(isOverloaded || hasProof)) {
            return false;
        }
        double allowedNanos = (timeoutNanos - waitedNanos) * USABLE_SHARE;
        if (isOverloaded) {
            allowedNanos = Math.min(allowedNanos, Math.max(timeoutNanos * OVERLOAD_SHARE, 2 * commandNanos));
        }
        boolean isLate = (ahead + 1) * commandNanos > allowedNanos;
        if (isLate) {
            lastRejectionNanos = nowNanos;
        }
        if (isLate && hasProof) {
            defeated(timeoutNanos, nowNanos);
        }
        return isLate;
    }
}
