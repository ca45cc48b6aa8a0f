package dev.pando.runtime.statemachine.snapshot;

import dev.pando.CompactionPolicy;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.Status.Failure;
import dev.pando.core.entry.EntryRun;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.SizePolicy;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.limit.Permits;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.ResultRecorder;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.metrics.OngoingFailures;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Takes snapshots of the state machines when one is due. Runs on the state machine loop, except where a method says
 * otherwise. A {@link SnapshotJob} writes each snapshot.
 */
public final class SnapshotScheduler {
    /** The interval between checks for a due snapshot, in addition to the check after applying commands. */
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

    /** On a replica that quiesces, the interval grows to the time since the last applied entry divided by this. */
    private static final int IDLE_CHECK_DIVISOR = 4;

    private static final EventLoop.Timer NO_CHECK = () -> {};

    /** The delay after which a failed snapshot is retried even if the log has not grown. */
    private static final long RETRY_DELAY_NANOS = 60_000_000_000L;

    /** During a halt, the log may reach this multiple of the size at which a snapshot is due. */
    private static final int HALT_LIMIT_FACTOR = 2;

    private static final long MIN_HALT_LIMIT_BYTES = 4 << 20;

    /** The limit for a policy that makes a snapshot due by age. */
    private static final long AGED_HALT_LIMIT_BYTES = 1 << 30;

    /** A shorter log is replayed so quickly that a member needs no checkpoint to save time. */
    private static final long LAST_CHECKPOINT_BYTES = 4 << 20;

    private final NodeContext node;
    private final EventLoop loop;
    private final LogStore log;
    private final FileSnapshotStore store;
    private final CompactionPolicy policy;
    private final LogCompactor compactor;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters applied;
    private final MemberLoops loops;
    private final DiskBudget diskBudget;
    private final boolean quiesces;

    private final SnapshotCopier copier;
    private final OngoingFailures failures;

    /** Null if this member takes its automatic snapshots without regard to the other members. */
    private final @Nullable SnapshotTurns turns;

    /** The index at which a snapshot became due, from the request of its turn until the state is written; else 0. */
    private long turnIndex;

    /** Whether that turn has started. */
    private boolean hasTurn;

    /** Whether the state machines are replaying stored entries, which a later one may skip. */
    private final BooleanSupplier isReplaying;

    /** The index of the last skip request, which a snapshot must cover. */
    private long skipIndex;

    /** The index of the last snapshot that was started. */
    private long startedIndex;

    /** Read by any thread. */
    private volatile boolean isAtHaltLimit;

    /** The timer of the next check if its interval has grown, {@link #NO_CHECK} if none is needed; otherwise null. */
    private EventLoop.@Nullable Timer slowCheck;

    /** The sum of the intervals since the last applied entry. */
    private long idleNanos;

    /** The log bytes applied since the current snapshot. The next two fields also count from that snapshot. */
    private long logBytes;

    private long entries;
    private long sinceNanos;

    /**
     * After a failed attempt, the next one waits until {@code logBytes} reaches this value or the retry time passes.
     */
    private long notBeforeBytes;

    private long retryAtNanos;

    /** Whether the awaited snapshot is not due, so that the member's listeners still expect the entries. */
    private boolean keepsLog;

    /** Whether the last call of the policy has thrown. */
    private boolean hasPolicyFailed;

    /** Whether a snapshot is in progress. Read by any thread. */
    private volatile boolean inProgress;

    private @Nullable SnapshotJob job;

    /** The host's permit for the checkpoint in progress, granted or awaited; otherwise null. */
    private Permits.@Nullable Permit permit;

    /** The minimum index of a snapshot that was requested regardless of the policy; -1 if none was. */
    private long requestedIndex = -1;

    /** The callers of {@link #takeNow} that wait for the next snapshot. */
    private final List<CompletableFuture<Void>> awaiting = new ArrayList<>();

    /** The callers of {@link #takeNow} that the snapshot in progress serves. */
    private final List<CompletableFuture<Void>> served = new ArrayList<>();

    public SnapshotScheduler(
            NodeContext node,
            NodeResources resources,
            LogCompactor compactor,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters applied,
            SnapshotCopier copier,
            @Nullable SnapshotTurns turns,
            OngoingFailures failures,
            BooleanSupplier isReplaying) {
        this.copier = copier;
        this.turns = turns;
        this.failures = failures;
        this.isReplaying = isReplaying;
        this.node = node;
        this.loop = resources.loops().machines;
        this.log = resources.store();
        this.store = FileSnapshotStore.of(resources.store());
        this.policy = resources.config().options().compaction();
        this.compactor = compactor;
        this.machines = machines;
        this.halts = halts;
        this.applied = applied;
        this.loops = resources.loops();
        this.diskBudget = resources.diskBudget();
        this.quiesces = resources.environment().quiesces();
        this.sinceNanos = loop.nanoTime();
    }

    /** Checks periodically, because a snapshot can become due by age while nothing is applied. */
    public void scheduleCheck() {
        long intervalNanos =
                Math.max(CHECK_INTERVAL_NANOS, quiesces && !needsCopy() ? idleNanos / IDLE_CHECK_DIVISOR : 0);
        EventLoop.Timer timer = loop.schedule(intervalNanos, () -> {
            if (!machines.isStopped()) {
                idleNanos += intervalNanos;
                slowCheck = null;
                takeIfDue();
                copyIfDue();
                if (quiesces && !canFallDue()) {
                    slowCheck = NO_CHECK;
                } else {
                    scheduleCheck();
                }
            }
        });
        slowCheck = intervalNanos > CHECK_INTERVAL_NANOS ? timer : null;
    }

    /** Returns whether a snapshot can become due although nothing is applied or requested. */
    private boolean canFallDue() {
        return requestedIndex >= 0
                || skipIndex > coveredIndex()
                || needsCopy()
                || isReplayTooLong()
                || (policy instanceof SizePolicy size ? logBytes >= size.minBytes() : entries > 0);
    }

    private boolean needsCopy() {
        return halts.isAnyStateWrong() || halts.neededSnapshotIndex() != 0;
    }

    /** A policy of the application's own decides alone, and so does {@link CompactionPolicy#never}. */
    private boolean isReplayTooLong() {
        boolean isBySize = policy instanceof SizePolicy && !policy.equals(CompactionPolicy.never());
        return isBySize && machines.replayCost().isCheckpointDue();
    }

    /** Returns to one check per second. */
    public void resumeChecks() {
        idleNanos = 0;
        if (slowCheck != null) {
            slowCheck.cancel();
            scheduleCheck();
        }
    }

    /** Restarts the counts, because the state machines are being rebuilt from the current snapshot. */
    public void reset() {
        logBytes = 0;
        entries = 0;
        notBeforeBytes = 0;
        sinceNanos = loop.nanoTime();
    }

    public void applied(EntryRun run) {
        logBytes += run.bytes();
        entries += run.size();
        resumeChecks();
    }

    /**
     * Requests a snapshot regardless of the policy, to cover or replace corrupt data. It is taken immediately, unless
     * an intact one already covers the index; while another is in progress, it waits. Called by any thread.
     *
     * @param upTo the index up to which the state machines must have applied the log
     * @return false if the state machines cannot take such a snapshot now
     */
    public boolean request(long upTo) {
        boolean canTake = machines.isLoaded()
                && applied.highestApplied() >= upTo
                && halts.isEmpty()
                && machines.corruptFile() == null;
        if (canTake) {
            loop.execute(() -> {
                requestOnLoop(upTo);
                takeIfDue();
            });
        }
        return canTake;
    }

    /**
     * Takes a snapshot of all that is applied, after any that is in progress. Called by any thread.
     *
     * @param done completes on the state machine loop, unless the member stops
     */
    public void takeNow(CompletableFuture<Void> done) {
        loop.execute(() -> {
            awaiting.add(done);
            takeAwaited();
        });
    }

    private void takeAwaited() {
        if (inProgress || awaiting.isEmpty() || machines.isStopped() || machines.isAheadOfLog()) {
            return;
        }
        served.addAll(awaiting);
        awaiting.clear();
        AppliedState state = machines.state();
        if (state == null || !machines.isCaughtUp() || !halts.isEmpty()) {
            report(unavailable());
            return;
        }
        if (!machines.used().isEmpty()) {
            requestOnLoop(state.index());
        }
        if (isRequested()) {
            takeIfDue();
        } else {
            report(null);
        }
    }

    private static NotDoneException unavailable() {
        return new NotDoneException("A state machine is halted or being restored, so no snapshot can be taken."
                + " Check the member's status. Nothing has changed.");
    }

    /** Returns whether a snapshot would have checkpoint files. Called by any thread. */
    private boolean takesCheckpoints() {
        return machines.all().stream()
                .anyMatch(machine ->
                        machine.takesCheckpointsAt(machines.configuration().level()));
    }

    /** Returns whether a snapshot can spare a replay through the application's code. Called by any thread. */
    public boolean runsApplicationInReplay() {
        boolean isPossible = halts.isEmpty() && !policy.equals(CompactionPolicy.never());
        return isPossible && machines.all().stream().anyMatch(HostedMachine::isRecorded);
    }

    /** Returns whether a replay from the current snapshot would run the application's code. Called by any thread. */
    public boolean hasCommandsToReplay() {
        long coveredIndex = coveredIndex();
        return machines.all().stream().anyMatch(machine -> machine.hasCommandsAfter(coveredIndex));
    }

    /**
     * Takes a snapshot for a closing member or a backup, if the replay would run the application's code, or cost more
     * than a checkpoint. Called by any thread.
     */
    public CompletableFuture<Void> takeBeforeReplay() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if ((!takesCheckpoints() && !runsApplicationInReplay()) || policy.equals(CompactionPolicy.never())) {
            done.complete(null);
            return done;
        }
        loop.execute(() -> {
            boolean savesTime = takesCheckpoints() && logBytes >= Math.max(LAST_CHECKPOINT_BYTES, store.copiedBytes());
            if ((savesTime || hasCommandsToReplay()) && !isReplaying.getAsBoolean()) {
                keepsLog = !savesTime && !isWholeLogDue();
                awaiting.add(done);
                takeAwaited();
            } else {
                done.complete(null);
            }
        });
        return done;
    }

    /**
     * Asks the policy about all stored entries. It usually sees only those after the snapshot, so the log of a member
     * that restarts often would otherwise never be compacted.
     */
    private boolean isWholeLogDue() {
        long storedEntries = log.lastIndex() - log.baseIndex();
        long averageBytes = logBytes / Math.max(1, entries); // unlike the files, the policy counts no overhead
        try {
            return isDue(Math.min(log.logBytes(), storedEntries * averageBytes), storedEntries, age());
        } catch (Exception | Error ofPolicy) {
            return false; // the periodic check reports the policy's failure
        }
    }

    private void report(@Nullable Throwable failure) {
        for (CompletableFuture<Void> done : served) {
            if (failure == null) {
                done.complete(null);
            } else if (failure instanceof RaftException) {
                done.completeExceptionally(failure);
            } else {
                done.completeExceptionally(new NotDoneException("The snapshot failed: " + failure, failure));
            }
        }
        served.clear();
        keepsLog &= !awaiting.isEmpty();
    }

    /** Requests a snapshot regardless of the policy. The next {@link #takeIfDue} that can take one does. */
    private void requestOnLoop(long upTo) {
        requestedIndex = Math.max(requestedIndex, upTo);
        resumeChecks();
    }

    /** Requests a snapshot after a skip, which other members may need to copy. */
    public void skipped(long requestIndex) {
        skipIndex = requestIndex;
        resumeChecks();
    }

    /** Returns the index of the current snapshot, or of the one in progress. */
    public long latestIndex() {
        return Math.max(coveredIndex(), inProgress ? startedIndex : 0);
    }

    /** Returns the index of the current snapshot. Called by any thread. */
    public long coveredIndex() {
        SnapshotStore.Snapshot current = store.current();
        return current == null ? 0 : current.point().index();
    }

    /** Called by any thread. */
    public boolean isAtHaltLimit() {
        return isAtHaltLimit && !halts.isEmpty();
    }

    /** A halted member cannot take a snapshot, so it compacts its log with the leader's. */
    public void copyIfDue() {
        List<Halt> current = halts.all();
        long neededIndex = halts.neededSnapshotIndex();
        if (!current.isEmpty() && (neededIndex != 0 || isCompactionByCopyDue(current))) {
            long minIndex = Math.max(
                    coveredIndex() + 1, Math.max(neededIndex, current.get(0).index()));
            node.loop().execute(() -> copier.copySnapshot(minIndex));
        }
    }

    /** An outvoted member may have the only right state, so it keeps that state for as long as its disk allows. */
    private boolean isCompactionByCopyDue(List<Halt> current) {
        if (entries == 0 || !isDueDespiteHalt(1, age())) {
            return false;
        }
        boolean isOutvoted = current.stream().anyMatch(halt -> halt.reason() == Halt.Reason.DIVERGED);
        return !isOutvoted || diskBudget.needsSpace();
    }

    private boolean isDueDespiteHalt(int divisor, Duration age) {
        try {
            return isDue(divisor, age);
        } catch (Exception | Error ofPolicy) {
            return logBytes >= AGED_HALT_LIMIT_BYTES; // the policy's failure is logged once snapshots resume
        }
    }

    /** Asks the policy about a fraction of the log since the current snapshot. */
    private boolean isDue(int divisor, Duration age) {
        return isDue(logBytes / divisor, entries / divisor, age);
    }

    private boolean isDue(long bytes, long count, Duration age) {
        CompactionPolicy.Situation situation = new CompactionPolicy.Situation(bytes, count, store.copiedBytes(), age);
        return loops.machineCalls.call(
                null, MachineCall.COMPACTION_POLICY, () -> Failures.callApplication(() -> policy.isDue(situation)));
    }

    private Duration age() {
        return Duration.ofNanos(loop.nanoTime() - sinceNanos);
    }

    /** Returns whether a snapshot is in progress. Called by any thread. */
    public boolean isInProgress() {
        return inProgress;
    }

    private boolean isRequested() {
        SnapshotStore.Snapshot current = store.current();
        boolean isCovered = current != null && current.point().index() >= requestedIndex && !store.isDamaged();
        return requestedIndex >= 0 && !isCovered;
    }

    /** No later start would compare the commands that a snapshot covers, so it waits for this start's comparison. */
    private boolean hasUncheckedResults() {
        boolean hasOthers = machines.configuration().servers().size() > 1;
        return hasOthers && machines.recorders().stream().anyMatch(ResultRecorder::hasUncheckedResults);
    }

    /** Takes a snapshot if one was requested or the policy says that one is due, unless one is in progress. */
    public void takeIfDue() {
        isAtHaltLimit = !halts.isEmpty()
                && logBytes >= MIN_HALT_LIMIT_BYTES
                && isDueDespiteHalt(HALT_LIMIT_FACTOR, logBytes < AGED_HALT_LIMIT_BYTES ? Duration.ZERO : age());
        takeAwaited(); // its callers may have waited for the log to reach a state machine's kept files
        AppliedState state = machines.state();
        if (state == null || !machines.isCaughtUp() || !halts.isEmpty() || inProgress || machines.isAheadOfLog()) {
            return;
        }
        boolean isRequested = isRequested();
        requestedIndex = -1; // if this attempt fails, the requester retries
        if (!isRequested && isReplaying.getAsBoolean()) {
            return;
        }
        isRequested |= skipIndex > coveredIndex() && !isBackingOff();
        // Until a state machine is used, the members may still be resumed with a raw log.
        if (!isRequested && (entries == 0 || machines.used().isEmpty() || isBackingOff())) {
            return;
        }
        boolean isAwaitingTurn = turnIndex != 0 && !hasTurn;
        if (!isRequested && isAwaitingTurn) {
            return;
        }
        inProgress = true;
        try {
            boolean isDue = isRequested || hasTurn || isReplayTooLong() || askPolicy();
            if (!isDue || (!isRequested && !hasTurn && hasUncheckedResults())) {
                inProgress = false;
                return;
            }
            if (turns != null && !isRequested && !hasTurn) {
                inProgress = false;
                turnIndex = state.index();
                turns.request(turnIndex, () -> loop.execute(this::onTurn));
                return;
            }
            HostBudgets host = node.budgets().host();
            if (host != null && takesCheckpoints()) {
                startedIndex = 0;
                permit = host.requestCheckpoint(granted -> loop.execute(this::take));
            } else {
                take();
            }
        } catch (Exception | Error e) { // taking a snapshot changes no state, so even an Error is only a failed attempt
            finished(e);
        }
    }

    private void onTurn() {
        hasTurn = true;
        boolean isStillDue = coveredIndex() < turnIndex; // a snapshot may have been requested or installed meanwhile
        if (isStillDue && !machines.isStopped()) {
            takeIfDue();
        }
        if (!inProgress) {
            finishTurn();
        }
    }

    private void finishTurn() {
        if (turns != null && hasTurn) {
            turns.finish(turnIndex);
            turnIndex = 0;
            hasTurn = false;
        }
    }

    /** Returns whether a snapshot is due. If the policy works again and wants none, its failure ends without one. */
    private boolean askPolicy() {
        boolean hadFailed = hasPolicyFailed;
        hasPolicyFailed = true; // stays set if the policy throws
        boolean isDue = isDue(1, age());
        hasPolicyFailed = false;
        if (hadFailed && !isDue) {
            failures.clear(Failure.Kind.SNAPSHOT);
        }
        return isDue;
    }

    private boolean isBackingOff() {
        return logBytes < notBeforeBytes && loop.nanoTime() - retryAtNanos < 0;
    }

    private void take() {
        AppliedState state = machines.state();
        if (state == null || !machines.isCaughtUp() || !halts.isEmpty() || machines.isStopped()) {
            finished(unavailable());
            return;
        }
        SnapshotJob started = new SnapshotJob(store, machines, state, loops, keepsLog);
        job = started;
        startedIndex = state.index();
        machines.all().forEach(machine -> machine.onSnapshot(state.index()));
        long takenBytes = logBytes;
        long takenEntries = entries;
        long takenNanos = machines.replayCost().nanos();
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.whenComplete((nothing, failure) -> loop.execute(() -> {
            if (failure == null) {
                logBytes = Math.max(0, logBytes - takenBytes); // negative if a snapshot was installed meanwhile
                entries = Math.max(0, entries - takenEntries);
                sinceNanos = loop.nanoTime();
                machines.replayCost().cover(takenNanos);
                machines.replayCost().onCheckpoint(started.workNanos());
            }
            finished(failure);
        }));
        boolean needsSnapshotLoop = started.begin();
        finishTurn(); // views and checkpoints are written while commands continue
        if (needsSnapshotLoop) {
            loops.snapshots.execute(() -> {
                started.write();
                loop.execute(() -> written(started, done));
            });
        } else {
            started.write();
            written(started, done);
        }
    }

    private void written(SnapshotJob written, CompletableFuture<Void> done) {
        releasePermit();
        Throwable failure = written.release();
        if (failure instanceof CorruptLogException corruption) {
            loops.readFailed(corruption, CorruptionListener.NO_RETRY);
            finished(new NotDoneException(
                    corruption.damage()
                            + " This member takes no snapshot until it has copied an intact one from another member.",
                    corruption));
        } else if (failure instanceof StorageFullException) {
            finished(new NotDoneException("Not enough disk space for a snapshot: " + failure.getMessage(), failure));
        } else if (failure != null) {
            finished(failure);
        } else {
            node.executeUnlessStopped(() -> compactor.begin(written.point.index(), written, done));
        }
    }

    private void releasePermit() {
        if (permit != null) {
            permit.release();
            permit = null;
        }
    }

    /** Deletes a snapshot that will not become current, because the member has stopped. */
    public void close() {
        releasePermit();
        if (job != null) {
            loops.snapshots.execute(job::discard);
        }
    }

    /** Returns whether a halt, a restore or the member's stop has ended the attempt. The status shows those already. */
    private boolean wasOvertaken() {
        boolean isCancelled = job != null && job.isCancelled();
        return isCancelled || machines.isStopped() || !machines.isCaughtUp() || !halts.isEmpty();
    }

    private void finished(@Nullable Throwable failure) {
        if (failure != null && !wasOvertaken()) {
            failures.reportSnapshot(failure);
        }
        releasePermit();
        finishTurn();
        job = null;
        inProgress = false;
        report(failure);
        if (!awaiting.isEmpty()) {
            loop.execute(this::takeAwaited);
        }
        notBeforeBytes = 0;
        if (failure == null || machines.isStopped()) {
            return;
        }
        notBeforeBytes = logBytes + logBytes / 4;
        retryAtNanos = loop.nanoTime() + RETRY_DELAY_NANOS;
        if (failure instanceof IOException storage) {
            node.loop().execute(() -> node.storageFailed(storage));
        } else {
            node.log().log(
                    Level.WARN,
                    failure,
                    "Failed to take a snapshot of the state machines; will retry later: {}",
                    failure.toString());
        }
    }
}
