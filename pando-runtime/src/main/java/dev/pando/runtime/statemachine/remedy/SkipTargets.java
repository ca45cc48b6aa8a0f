package dev.pando.runtime.statemachine.remedy;

import dev.pando.internal.format.Remedy;
import dev.pando.runtime.health.MachineHealth;
import dev.pando.runtime.health.SkipCheck;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import dev.pando.storage.snapshot.Runs;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * When a state machine {@linkplain Halt halts} at an entry, an operator can ask to skip that entry, or to postpone the
 * deadline that failed there. {@link SkipCheck} decides whether such a request may enter the log. This class gives it
 * this member's view of the entry.
 *
 * <p>A request is <em>useless</em> if it would end no halt. It is <em>unsafe</em> if the entry has already taken
 * effect. An entry is <em>in doubt</em> if it may have taken effect before a restart; the operator can then force the
 * request. A method that returns a string returns the reason against the request, or null if there is none. Called by
 * any thread.
 */
public final class SkipTargets implements SkipCheck.Targets {
    private final SkipRegistry registry;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;
    private final AppliedIndexWaiters applied;
    private final Supplier<MachineHealth.Progress> progress;
    /** The last entry for which a request was rejected, because it is in doubt on some member; 0 if there is none. */
    private volatile long inDoubtIndex;

    public SkipTargets(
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
        if (useless != null) {
            return useless;
        }
        Halt halt = halts.causedBy(index);
        if (!isForced && halt != null && halt.isCausedByFullDisk()) {
            return "this member's disk is full, and it applies the entry as soon as there is space. Free some space."
                    + " If the command itself fills every disk, force a skip.";
        }
        return whyUnsafe(remedy, machineHaltedAt(index), index, isForced);
    }

    private @Nullable String whyUnsafe(Remedy remedy, int machine, long index, boolean isForced) {
        long snapshotIndex = snapshots.coveredIndex();
        if (snapshotIndex > applied.highestApplied()) {
            return null; // the snapshot is about to be restored, and may include the request
        }
        if (index <= snapshotIndex) {
            return "another member has applied it, and this member has a copy of its snapshot. Restart this member.";
        }
        long appliedUpTo = progress.get().appliedByHalted().getOrDefault(machine, 0L);
        if (index <= appliedUpTo) {
            return "this member has applied it or skipped it before, and failed only in a replay. If the log already"
                    + " has a remedy for it, the halt ends when this member has caught up. Otherwise fix the cause,"
                    + " and restart this member.";
        }
        long inDoubtUpTo = progress.get().inDoubtByHalted().getOrDefault(machine, 0L);
        if (!isForced && index <= inDoubtUpTo) {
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

    /**
     * Returns the remedy that this member's status suggests for a halt: a restart, if a request would be unsafe or
     * needless.
     */
    public Remedy remedyFor(Halt halt) {
        if (!halt.isFailureAtEntry() || halt.reason() == Halt.Reason.MISMATCH || halt.isCausedByFullDisk()) {
            return halt.remedy();
        }
        if (halt.index() == inDoubtIndex) {
            return Remedy.RESTART;
        }
        String unsafe = whyUnsafe(halt.remedy(), halt.machine(), halt.index(), /* isForced= */ false);
        return unsafe == null ? halt.remedy() : Remedy.RESTART;
    }
}
