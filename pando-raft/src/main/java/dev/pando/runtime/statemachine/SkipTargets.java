package dev.pando.runtime.statemachine;

import dev.pando.internal.format.Remedy;
import dev.pando.runtime.health.MachineHealth;
import dev.pando.runtime.health.SkipCheck;
import dev.pando.storage.snapshot.Runs;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides from this member's own state whether a skip or postponement is useful and safe. Called by any thread. */
public final class SkipTargets implements SkipCheck.Targets {
    private final SkipRegistry registry;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;
    private final AppliedIndexWaiters applied;
    private final Supplier<MachineHealth.Progress> progress;
    private volatile long inDoubtIndex;

    SkipTargets(
            SkipRegistry registry,
            HaltController halts,
            SnapshotScheduler snapshots,
            AppliedIndexWaiters applied,
            Supplier<MachineHealth.Progress> progress) {
        this.registry = registry;
        this.halts = halts;
        this.snapshots = snapshots;
        this.applied = applied;
        this.progress = progress;
    }

    @Override
    public @Nullable String obstacle(Remedy remedy, long index, boolean isForced) {
        String repeated = whyNotAgain(remedy, index);
        if (repeated != null) {
            return repeated;
        }
        String useless = halts.whyUseless(remedy, index);
        return useless != null ? useless : whyUnsafe(remedy, machineHaltedAt(index), index, isForced);
    }

    private @Nullable String whyUnsafe(Remedy remedy, int machine, long index, boolean isForced) {
        long covered = snapshots.coveredIndex();
        if (covered > applied.highestApplied()) {
            return null; // the snapshot is about to be restored, and may include the request
        }
        if (index <= covered) {
            return "another member has applied it, and this member has a copy of its snapshot. Restart this member.";
        }
        if (index <= progress.get().appliedByHalted().getOrDefault(machine, 0L)) {
            return "this member has applied it, and failed only in a replay. Fix the cause, and restart this member."
                    + " If the log already has a remedy for it, the halt ends when this member has caught up.";
        }
        if (!isForced && index <= progress.get().inDoubtByHalted().getOrDefault(machine, 0L)) {
            return "this member " + SkipCheck.describeDoubt(remedy, index);
        }
        return null;
    }

    @Override
    public int machineHaltedAt(long index) {
        Halt halt = halts.causedBy(index);
        return halt == null ? 0 : halt.machine();
    }

    @Override
    public boolean isDone(Remedy remedy, long index, long delayMs) {
        return remedy == Remedy.SKIP
                ? registry.isSkipped(index)
                : registry.postponed().isRetry(index, delayMs);
    }

    @Override
    public @Nullable String whyNotAgain(Remedy remedy, long index) {
        return remedy == Remedy.SKIP ? null : registry.postponed().whyNotAgain(index);
    }

    @Override
    public Runs runs() {
        return halts.runs();
    }

    @Override
    public void markInDoubt(long index) {
        inDoubtIndex = index;
    }

    @Override
    public boolean isApplicable(long index) {
        Halt halt = halts.causedBy(index);
        return halt != null && halt.isFailureAtEntry();
    }

    /** Returns the remedy that a status offers. */
    Remedy remedyFor(Halt halt) {
        boolean isApplied = halt.isFailureAtEntry()
                && (halt.index() == inDoubtIndex
                        || whyUnsafe(halt.remedy(), halt.machine(), halt.index(), false) != null);
        return isApplied ? Remedy.RESTART : halt.remedy();
    }
}
