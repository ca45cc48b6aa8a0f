package dev.pando.runtime.statemachine.lifecycle;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long a replay from the current snapshot would take. A short entry can take long to apply, so the size
 * of the log does not show that. Used on the state machine loop.
 */
public final class ReplayCost {
    /** A shorter replay never makes a checkpoint due. */
    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One second for each 50 MB that a checkpoint copies, which keeps checkpoints a fraction of the work. */
    private static final long NANOS_PER_COPIED_BYTE = 20;

    /** The cost added to force a checkpoint. It exceeds the threshold even for a checkpoint of 4 TB. */
    private static final long REQUEST_NANOS = TimeUnit.DAYS.toNanos(1);

    private long nanos;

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

    /** @param copiedBytes what the last checkpoint has copied */
    public boolean isCheckpointDue(long copiedBytes) {
        return nanos >= Math.max(MIN_NANOS, copiedBytes * NANOS_PER_COPIED_BYTE);
    }
}
