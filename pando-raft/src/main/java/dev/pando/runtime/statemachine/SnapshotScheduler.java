package dev.pando.runtime.statemachine;

import dev.pando.CompactionPolicy;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.StateMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.EntryRun;
import dev.pando.internal.CommandOutcome;
import dev.pando.internal.EventLoop;
import dev.pando.internal.Failures;
import dev.pando.internal.SizePolicy;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Takes snapshots of the state machines when one is due. Runs on the state machine loop, except where a method says
 * otherwise. If every state machine provides a {@link StateMachine.View} of its state, the snapshot is written on the
 * snapshot loop while commands continue to be applied.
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

    private final NodeContext node;
    private final EventLoop loop;
    private final SnapshotStore store;
    private final CompactionPolicy policy;
    private final LogCompactor compactor;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters applied;
    private final Runnable abortCheck;
    private final boolean quiesces;

    /** Copies the leader's snapshot if it covers an index. Called on the node's loop. */
    private final LongConsumer copier;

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

    /** Whether a snapshot is in progress. Read by any thread. */
    private volatile boolean inProgress;

    /** The minimum index of a snapshot that was requested regardless of the policy; -1 if none was. */
    private long requestedIndex = -1;

    /** The callers of {@link #takeNow} that wait for the next snapshot. */
    private final List<CompletableFuture<Void>> awaiting = new ArrayList<>();

    /** The callers of {@link #takeNow} that the snapshot in progress serves. */
    private final List<CompletableFuture<Void>> served = new ArrayList<>();

    SnapshotScheduler(
            NodeContext node,
            NodeResources resources,
            LogCompactor compactor,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters applied,
            LongConsumer copier,
            BooleanSupplier isReplaying) {
        this.copier = copier;
        this.isReplaying = isReplaying;
        this.node = node;
        this.loop = resources.loops().machines;
        this.store = resources.store().snapshots();
        this.policy = resources.config().options().compaction();
        this.compactor = compactor;
        this.machines = machines;
        this.halts = halts;
        this.applied = applied;
        this.abortCheck = resources.loops()::checkNotStopped;
        this.quiesces = resources.environment().quiesces();
        this.sinceNanos = loop.nanoTime();
    }

    /** A snapshot whose content is already on disk and that waits to be made current. */
    private record Written(SnapshotStore.Writer writer) implements LogCompactor.SnapshotTask {
        @Override
        public boolean take(SnapshotStore snapshots) throws IOException {
            try (writer) {
                return writer.finish();
            }
        }

        @Override
        public boolean usesDiskSpace() {
            return true;
        }

        @Override
        public void abandon() throws IOException {
            writer.close();
        }
    }

    /** Checks periodically, because a snapshot can become due by age while nothing is applied. */
    void scheduleCheck() {
        long intervalNanos = Math.max(CHECK_INTERVAL_NANOS, quiesces ? idleNanos / IDLE_CHECK_DIVISOR : 0);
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
                || isCopyAwaited()
                || (policy instanceof SizePolicy size ? logBytes >= size.minBytes() : entries > 0);
    }

    /** Returns to one check per second. */
    private void resumeChecks() {
        idleNanos = 0;
        if (slowCheck != null) {
            slowCheck.cancel();
            scheduleCheck();
        }
    }

    /** Restarts the counts, because the state machines are being rebuilt from the current snapshot. */
    void reset() {
        logBytes = 0;
        entries = 0;
        notBeforeBytes = 0;
        sinceNanos = loop.nanoTime();
    }

    void applied(EntryRun run) {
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
        boolean canTake = machines.isLoaded() && applied.highestApplied() >= upTo && halts.isEmpty();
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
        if (inProgress || awaiting.isEmpty() || machines.isStopped()) {
            return;
        }
        served.addAll(awaiting);
        awaiting.clear();
        AppliedState state = machines.state();
        if (state == null || !machines.isCaughtUp() || !halts.isEmpty()) {
            report(new NotDoneException("A state machine is halted or being restored, so no snapshot can be taken."
                    + " Check the member's status. Nothing has changed."));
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
    }

    /** Requests a snapshot regardless of the policy. The next {@link #takeIfDue} that can take one does. */
    private void requestOnLoop(long upTo) {
        requestedIndex = Math.max(requestedIndex, upTo);
        resumeChecks();
    }

    /** Requests a snapshot after a skip, which other members may need to copy. */
    void skipped(long requestIndex) {
        skipIndex = requestIndex;
        resumeChecks();
    }

    /** Returns the index of the current snapshot, or of the one in progress. */
    long latestIndex() {
        return Math.max(coveredIndex(), inProgress ? startedIndex : 0);
    }

    /** Returns the index of the current snapshot. Called by any thread. */
    long coveredIndex() {
        SnapshotStore.Snapshot current = store.current();
        return current == null ? 0 : current.point().index();
    }

    /** Called by any thread. */
    boolean isAtHaltLimit() {
        return isAtHaltLimit && !halts.isEmpty();
    }

    /** A halted member cannot take a snapshot, so it compacts its log with the leader's. */
    private void copyIfDue() {
        List<Halt> current = halts.all();

        if (!current.isEmpty() && (isCopyAwaited() || (entries > 0 && isDueDespiteHalt(1, age())))) {
            long minIndex = Math.max(coveredIndex() + 1, current.get(0).index());
            node.loop().execute(() -> copier.accept(minIndex));
        }
    }

    private boolean isCopyAwaited() {
        return halts.all().stream().anyMatch(Halt::awaitsSnapshot);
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
        SnapshotStore.Snapshot current = store.current();
        CompactionPolicy.Situation situation = new CompactionPolicy.Situation(
                logBytes / divisor, entries / divisor, current == null ? 0 : current.fileBytes(), age);
        return Failures.callApplication(() -> policy.isDue(situation));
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

    /** Takes a snapshot if one was requested or the policy says that one is due, unless one is in progress. */
    void takeIfDue() {
        isAtHaltLimit = !halts.isEmpty()
                && logBytes >= MIN_HALT_LIMIT_BYTES
                && isDueDespiteHalt(HALT_LIMIT_FACTOR, logBytes < AGED_HALT_LIMIT_BYTES ? Duration.ZERO : age());
        AppliedState state = machines.state();
        if (state == null || !machines.isCaughtUp() || !halts.isEmpty() || inProgress) {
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
        inProgress = true;
        try {
            if (!isRequested && !isDue(1, age())) {
                inProgress = false;
                return;
            }
            take(state);
        } catch (Exception | Error e) { // taking a snapshot changes no state, so even an Error is only a failed attempt
            finished(e);
        }
    }

    private boolean isBackingOff() {
        return logBytes < notBeforeBytes && loop.nanoTime() - retryAtNanos < 0;
    }

    private void take(AppliedState state) throws IOException {
        SnapshotPoint point = state.point();
        startedIndex = point.index();
        SessionTable sessions = state.sessions().copy();
        List<ResultCache.Result> results = machines.results().all();
        results.removeIf(result -> CommandOutcome.haltIn(result.encoded()) != null); // true only on this member
        Map<String, StateMachine<?, ?>> included = new LinkedHashMap<>();
        included.put(SkipRegistry.TYPE.name(), machines.skips());
        for (HostedMachine<?, ?> machine : machines.all()) {
            if (machine.hasState()) { // a member that lacks an unused state machine can still restore the snapshot
                included.put(machine.type().name(), machine.machine());
            }
        }
        List<SnapshotCodec.Content> views = new ArrayList<>();
        included.forEach((name, machine) -> Failures.callApplication(machine::view)
                .ifPresent(view -> views.add(new SnapshotCodec.Content(name, view))));
        long takenBytes = logBytes;
        long takenEntries = entries;
        LogCompactor.SnapshotTask task;
        if (views.size() == included.size()) {
            task = snapshots -> {
                try (SnapshotStore.Writer writer = snapshots.create(point)) {
                    SnapshotCodec.write(writer, sessions, results, views, abortCheck);
                    return writer.finish();
                }
            };
        } else {
            task = new Written(writeBlocking(point, sessions, results, included));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.whenComplete((nothing, failure) -> loop.execute(() -> {
            if (failure == null) {
                logBytes = Math.max(0, logBytes - takenBytes); // negative if a snapshot was installed meanwhile
                entries = Math.max(0, entries - takenEntries);
                sinceNanos = loop.nanoTime();
            }
            finished(failure);
        }));
        node.loop().execute(() -> compactor.begin(point.index(), task, done));
    }

    /** Writes all state machines on the current thread, blocking commands. Used if any of them provides no view. */
    private SnapshotStore.Writer writeBlocking(
            SnapshotPoint point,
            SessionTable sessions,
            List<ResultCache.Result> results,
            Map<String, StateMachine<?, ?>> included)
            throws IOException {
        List<SnapshotCodec.Content> contents = new ArrayList<>();
        included.forEach((name, machine) -> contents.add(new SnapshotCodec.Content(name, machine::snapshot)));
        SnapshotStore.Writer writer = store.create(point);
        boolean written = false;
        try {
            SnapshotCodec.write(writer, sessions, results, contents, abortCheck);
            written = true;
            return writer;
        } finally {
            if (!written) {
                writer.close();
            }
        }
    }

    private void finished(@Nullable Throwable failure) {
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
        if (failure instanceof IOException storage && !(failure instanceof StorageFullException)) {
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
