package dev.pando;

import dev.pando.internal.argument.SizePolicy;
import java.time.Duration;
import java.util.Objects;

/**
 * Decides when a member takes a snapshot of its state machines and compacts the log that the snapshot covers. When disk
 * space is short, a member compacts earlier, unless its policy is {@link #never}.
 *
 * <p>A {@link Projection} follows the policy too. It calls the policy on its own thread, and never compacts earlier.
 *
 * @apiNote Application API.
 */
@FunctionalInterface
public interface CompactionPolicy {

    /**
     * The inputs to a compaction decision.
     *
     * @param logBytes the size of the entries applied since the current snapshot
     * @param entries the number of entries applied since the current snapshot
     * @param snapshotBytes the size of the current snapshot on disk, without linked immutable files; 0 if there is none
     * @param age the time since the member took or received the current snapshot, or since it started
     */
    record Situation(long logBytes, long entries, long snapshotBytes, Duration age) {}

    /**
     * Returns whether to take a snapshot now. Called on the state machine thread after commands are applied and once
     * per second, but only if there are entries that no snapshot covers. In a {@link Host}'s idle group, the interval
     * grows to a quarter of the time since the last entry.
     */
    boolean isDue(Situation situation);

    /**
     * Returns a policy that compacts when the log written since the last snapshot is at least as large as that snapshot
     * and at least {@code minBytes}. Writing snapshots then costs no more than writing the log, and disk usage stays
     * within a few times the size of the state.
     */
    static CompactionPolicy bySize(long minBytes) {
        if (minBytes < 1) {
            throw new IllegalArgumentException(
                    "The compaction threshold must be at least 1 byte, but was " + minBytes + ".");
        }
        return new SizePolicy(minBytes);
    }

    /**
     * Returns a policy that also compacts when the current snapshot reaches the given age and there are entries that it
     * does not cover.
     */
    default CompactionPolicy orAfter(Duration age) {
        Objects.requireNonNull(age, "age");
        return situation -> isDue(situation) || situation.age().compareTo(age) >= 0;
    }

    /** Returns a policy that takes no snapshot, not even at a close, so the log grows without bound. */
    static CompactionPolicy never() {
        return new SizePolicy(Long.MAX_VALUE);
    }
}
