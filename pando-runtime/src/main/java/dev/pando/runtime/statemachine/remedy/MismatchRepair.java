package dev.pando.runtime.statemachine.remedy;

import dev.pando.Status.Failure;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.OngoingFailures;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member copies the leader's snapshot because it cannot reproduce an <em>effect</em>, the logged outcome
 * of a command that the leader ran. The first copy is immediate. After another mismatch in the same term, it backs off
 * and stays unready. A new leader may run other code, which ends the back-off. Runs on the state machine loop.
 */
public final class MismatchRepair {
    /** How long reads wait for a repair without a back-off, before they fail with the halt. */
    private static final long READ_HOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeResources resources;
    private final EventLoop loop;
    private final HostedMachines machines;
    private final HaltController halts;
    private final OngoingFailures failures;
    private final SnapshotScheduler snapshots;
    private final Runnable recover;
    private final Map<Integer, Repairs> byMachine = new TreeMap<>();

    /** The end of the log when the member started. */
    private final long startIndex;

    private boolean isReported;

    /** One state machine's repairs during one term. */
    private static final class Repairs {
        final long term;
        final RepairBackoff backoff = RepairBackoff.forMismatch();

        /** The halt whose repair was scheduled last. */
        @Nullable Halt scheduled;

        /** The end of the log when the last repair began. The copied snapshot may not reach that far. */
        long knownIndex;

        /** The time until which reads wait for the {@link #scheduled} repair. */
        long holdUntilNanos;

        Repairs(long term) {
            this.term = term;
        }
    }

    /** @param recover rebuilds the state machines whose halts the current snapshot ends */
    public MismatchRepair(
            NodeResources resources,
            HostedMachines machines,
            HaltController halts,
            OngoingFailures failures,
            SnapshotScheduler snapshots,
            Runnable recover) {
        this.resources = resources;
        this.loop = resources.loops().machines;
        this.machines = machines;
        this.halts = halts;
        this.failures = failures;
        this.startIndex = resources.store().lastIndex();
        this.snapshots = snapshots;
        this.recover = recover;
    }

    /** Called after each batch, with the term of its last entry. */
    public void check(long term) {
        if (halts.isEmpty() && !isReported) {
            return;
        }
        isReported = false;
        for (Halt halt : halts.all()) {
            if (halt.reason() == Halt.Reason.MISMATCH) {
                schedule(halt, repairsIn(term, halt.machine()));
                isReported = true;
            }
        }
        if (!isReported) {
            failures.clear(Failure.Kind.MISMATCH);
        }
    }

    /** Returns whether a halt is likely to end so soon that reads should wait. */
    public boolean isAboutToEnd(@Nullable Halt halt) {
        Repairs repairs = halt == null ? null : byMachine.get(halt.machine());
        return repairs != null
                && Objects.equals(halt, repairs.scheduled)
                && loop.nanoTime() - repairs.holdUntilNanos < 0;
    }

    private Repairs repairsIn(long term, int machine) {
        Repairs repairs = byMachine.get(machine);
        if (repairs == null || repairs.term < term) {
            repairs = new Repairs(term);
            byMachine.put(machine, repairs);
        }
        return repairs;
    }

    private void schedule(Halt halt, Repairs repairs) {
        if (halt.equals(repairs.scheduled)) {
            return;
        }
        repairs.scheduled = halt;
        failures.report(
                Failure.Kind.MISMATCH,
                "Service " + halt.name() + " is halted at entry " + halt.index() + ".",
                Failures.messageOf(Objects.requireNonNull(halt.cause())));
        if (halt.index() <= startIndex) {
            loop.execute(() -> rebuildUpTo(halt));
        }
        boolean isNewEffect = halt.index() > repairs.knownIndex;
        long delayNanos = isNewEffect ? repairs.backoff.nextDelayNanos(loop.nanoTime()) : 0;
        repairs.holdUntilNanos = loop.nanoTime() + (delayNanos == 0 ? READ_HOLD_NANOS : 0);
        loop.schedule(delayNanos, () -> begin(halt, repairs));
    }

    /**
     * The log may need one release up to some entry, and another after it. If no member is healthy, the operator can
     * then only change releases at that entry. A clean stop keeps the state before it, so that state must exist.
     */
    private void rebuildUpTo(Halt halt) {
        if (halt.equals(halts.of(halt.machine())) && machines.get(halt.machine()) == null) {
            machines.discard(halt.machine());
            recover.run();
        }
    }

    private void begin(Halt halt, Repairs repairs) {
        if (!halt.equals(halts.of(halt.machine()))) {
            return;
        }
        repairs.knownIndex = resources.store().lastIndex();
        halts.allowRepair(halt);
        snapshots.resumeChecks();
        if (halt.isEndedBy(snapshots.coveredIndex())) {
            recover.run(); // the member has already copied a snapshot, in order to compact its log
        } else {
            snapshots.copyIfDue();
        }
    }
}
