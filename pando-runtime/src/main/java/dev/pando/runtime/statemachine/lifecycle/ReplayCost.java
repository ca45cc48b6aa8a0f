package dev.pando.runtime.statemachine.lifecycle;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Estimates how long a replay from the current snapshot would take, and whether a checkpoint is cheaper. A short entry
 * can take long to apply, so the size of the log does not show that. Used on the state machine loop.
 *
 * <p>A checkpoint costs the time that the last one took, and at least what its size suggests. The size covers the first
 * checkpoint and a state that has grown. It also keeps a fast disk from rewriting a large state every few seconds.
 */
public final class ReplayCost {
    /** A shorter replay never makes a checkpoint due. */
    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One second for each 50 MB that a checkpoint copies, which keeps checkpoints a fraction of the work. */
    private static final long NANOS_PER_COPIED_BYTE = 20;

    /** The cost added to force a checkpoint. No checkpoint counts as costlier. */
    private static final long REQUEST_NANOS = TimeUnit.DAYS.toNanos(1);

    private final LongSupplier checkpointBytes;

    private long nanos;

    /** How long the last checkpoint took; 0 before the first one of this run. */
    private long measuredNanos;

    /** The cost of a checkpoint, as last estimated. */
    private long thresholdNanos = MIN_NANOS;

    /** @param checkpointBytes returns what a checkpoint would copy now. It may read the disk */
    ReplayCost(LongSupplier checkpointBytes) {
        this.checkpointBytes = checkpointBytes;
    }

    public long nanos() {
        return nanos;
    }

    public void add(long applyingNanos) {
        nanos += applyingNanos;
    }

    void requestCheckpoint() {
        nanos += REQUEST_NANOS;
    }

    /** Removes the part of the estimate that a new snapshot covers. */
    public void cover(long coveredNanos) {
        nanos = Math.max(0, nanos - coveredNanos);
    }

    /** Records how long a checkpoint has taken. */
    public void onCheckpoint(long durationNanos) {
        measuredNanos = durationNanos;
        thresholdNanos = MIN_NANOS;
    }

    /** Estimates the cost of a checkpoint again only when the replay has reached the last estimate. */
    public boolean isCheckpointDue() {
        if (nanos < thresholdNanos) {
            return false;
        }
        long bySizeNanos = checkpointBytes.getAsLong() * NANOS_PER_COPIED_BYTE;
        thresholdNanos = Math.clamp(Math.max(measuredNanos, bySizeNanos), MIN_NANOS, REQUEST_NANOS);
        return nanos >= thresholdNanos;
    }
}
