package dev.pando.runtime.statemachine;

import dev.pando.CompactedException;
import dev.pando.MachinesStatus;
import dev.pando.RaftException;
import dev.pando.core.entry.LogEntry;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.append.CommandResultSource;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.DivergenceDetector;
import dev.pando.runtime.health.MachineHealth;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.PressureCompaction;
import dev.pando.runtime.statemachine.evaluation.BatchEvaluator;
import dev.pando.runtime.statemachine.evaluation.WaitingWorkCheck;
import dev.pando.runtime.statemachine.halt.AppliedHistory;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.overdue.AbandonedRuns;
import dev.pando.runtime.statemachine.overdue.CallTimeout;
import dev.pando.runtime.statemachine.query.MachineReader;
import dev.pando.runtime.statemachine.remedy.DivergenceHalts;
import dev.pando.runtime.statemachine.remedy.FullDiskRepair;
import dev.pando.runtime.statemachine.remedy.MismatchRepair;
import dev.pando.runtime.statemachine.remedy.SkipApplier;
import dev.pando.runtime.statemachine.remedy.SkipTargets;
import dev.pando.runtime.statemachine.remedy.StoreRepair;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import dev.pando.runtime.statemachine.result.ClientResultRoute;
import dev.pando.runtime.statemachine.result.ClientResultSender;
import dev.pando.runtime.statemachine.result.RestartBarrier;
import dev.pando.runtime.statemachine.result.ResultWaiters;
import dev.pando.runtime.statemachine.snapshot.SnapshotCopier;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import dev.pando.runtime.statemachine.snapshot.SnapshotTurns;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Applies committed entries to a member's state machines, in order and exactly once, and notifies the commands and
 * reads that wait for them. It may lag behind commits: an {@link EntryDispatcher} feeds it entries from memory or
 * disk. This class and the state machines run on the state machine loop. The public methods hand work over to that
 * loop, and are called on the node's event loop unless they say otherwise.
 */
public final class StateMachineRunner implements CommandResultSource, MachineHealth, PressureCompaction.Machines {
    private final NodeContext node;

    private final SkipTargets skipTargets;
    private final DivergenceHalts divergences;
    private final CorruptionListener corruption;
    private final EventLoop loop;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedHistory history;
    private final InitialFilesComparison initialFiles;
    private final AppliedIndexWaiters indexWaiters;
    private final ResultWaiters resultWaiters;
    private final ClientResultSender clients;
    private final MachineReader reader;
    private final MachineInspector inspector;
    private final StuckMonitor stuck;
    private final SnapshotScheduler snapshots;
    private final BatchLimit batchLimit = new BatchLimit();
    private final EntryApplier applier;
    private final SkipApplier skips;
    private final StoreRepair storeRepair;
    private final MismatchRepair mismatchRepair;
    private final FullDiskRepair fullDiskRepair;
    private final BatchEvaluator evaluator;
    private final WaitingWorkCheck waitingWork;
    private final AbandonedRuns abandoned;
    private final CallTimeout timeout;

    /** Supplies the entries to apply. It is separate from the listeners' dispatcher to avoid a thread hop. */
    private final EntryDispatcher dispatcher;

    private EntryDispatcher.@Nullable Feed feed;

    /** Whether a state machine is being restored, or is replaying entries that the others have applied. */
    private volatile boolean isRestoring = true;

    private volatile Progress progress = Progress.NONE;

    /** The index at which the last batch has ended; 0 if any state machine was halted or catching up then. */
    private volatile long healthyIndex;

    /** The end of the log when the member started, or after any truncation since. */
    private volatile long replayIndex;

    public StateMachineRunner(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            CorruptionListener corruption,
            LogCompactor compactor,
            LeaderRequests leader,
            SnapshotCopier snapshotCopier,
            @Nullable SnapshotTurns snapshotTurns,
            ClientResultRoute resultRoute) {
        this.replayIndex = resources.store().lastIndex();
        this.node = node;

        this.corruption = corruption;
        this.loop = resources.loops().machines;
        this.history = new AppliedHistory(node, resources);
        this.halts = new HaltController(node, monitor, history);
        this.machines = new HostedMachines(resources, halts);
        resources.loops().watchMachineProgress(machines::progress);
        this.indexWaiters = new AppliedIndexWaiters(machines);
        this.inspector = new MachineInspector(node.config().options().machines(), machines, halts, indexWaiters);
        this.resultWaiters = new ResultWaiters(machines, resources.loops().callbacks::executeHere);
        this.clients = new ClientResultSender(machines, indexWaiters, node.entryLimit(), node.loop(), resultRoute);
        if (replayIndex > 0) {
            clients.holdUntil(new RestartBarrier(node, leader, loop));
        }
        this.abandoned = new AbandonedRuns(
                resources.loops(), resources.environment().memory().abandonedThreads(), monitor.failures(), node.log());
        this.timeout = new CallTimeout(resources.loops(), abandoned);
        this.stuck = new StuckMonitor(node, resources.loops(), monitor, this, machines, timeout);
        this.initialFiles = new InitialFilesComparison(node, loop, machines, this, snapshotCopier, this::recover);
        this.reader = new MachineReader(
                resources,
                node.commitIndex(),
                machines,
                halts,
                indexWaiters,
                this::holdsReads,
                this::isAboutToResume,
                timeout,
                abandoned);
        this.snapshots = new SnapshotScheduler(
                node,
                resources,
                compactor,
                machines,
                halts,
                indexWaiters,
                snapshotCopier,
                snapshotTurns,
                monitor.failures(),
                this::isReplaying);
        this.divergences = new DivergenceHalts(resources, machines, halts, snapshots, this::recover);
        this.skipTargets = new SkipTargets(machines.skips(), halts, snapshots, indexWaiters, this::progress);
        this.storeRepair = new StoreRepair(resources, machines, halts, snapshots, corruption, this::recover);
        this.mismatchRepair =
                new MismatchRepair(resources, machines, halts, monitor.failures(), snapshots, this::recover);
        this.fullDiskRepair = new FullDiskRepair(resources, machines, halts, this::recover);
        this.skips = new SkipApplier(resources, machines, halts, snapshots);
        this.applier = new EntryApplier(skips, machines, halts, resultWaiters, clients, snapshots, batchLimit);
        this.evaluator = new BatchEvaluator(
                node,
                resources,
                machines,
                halts,
                indexWaiters,
                monitor.failures(),
                timeout,
                () -> progressed(Objects.requireNonNull(machines.state())));
        this.waitingWork = new WaitingWorkCheck(resources, machines);
        this.dispatcher = new EntryDispatcher(
                loop,
                resources.store(),
                node.budgets().caches(),
                corruption,
                failure -> node.log().log(Level.WARN, failure, "Failed to deliver entries to the state machines."));
    }

    private boolean holdsReads(int machine) {
        return initialFiles.holdsReads(machine) || evaluator.holdsReads(machine);
    }

    private boolean isAboutToResume(int machine) {
        Halt halt = halts.of(machine);
        return halt != null && (halt.isCausedByEdit() || mismatchRepair.isAboutToEnd(halt));
    }

    /** Returns whether all state machines have applied an index, once they have had their turn. Called by any thread. */
    public CompletableFuture<Boolean> awaitHealthy(long index) {
        if (isHealthyAt(index)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> isHealthy = new CompletableFuture<>();
        reader.afterQueuedReads(index, () -> isHealthy.complete(isHealthyAt(index)));
        return isHealthy;
    }

    /** Returns whether all state machines have applied an index, and none is halted. Called by any thread. */
    public boolean isHealthyAt(long index) {
        return healthyIndex >= index;
    }

    /** Drops the entries that are cached for the state machines. Called by any thread. */
    public void dropCache() {
        dispatcher.dropCache();
    }

    public void begin() {
        loop.execute(() -> {
            machines.memory().open();
            machines.lifecycle().start(storeRepair::onCorruption);
            recover();
            node.executeUnlessStopped(() -> created().complete(null)); // if a repair must precede the factories
        });
        snapshots.scheduleCheck();
    }

    public void tick() {
        batchLimit.tick(appliedIndex(), node.appliedIndex());
        timeout.tick();
        stuck.tick();
    }

    /** Completes once the factories have returned the first instances, before those restore a snapshot. Never fails. */
    public CompletableFuture<Void> created() {
        return machines.lifecycle().created;
    }

    /** Passes on entries that the node has applied. */
    public void applied(List<LogEntry> entries, long durableIndex) {
        if (node.core().lastIndex() < replayIndex) {
            replayIndex = node.core().lastIndex();
        }
        skips.durable(durableIndex);
        dispatcher.applied(entries, durableIndex);
    }

    public void durable(long durableIndex) {
        skips.durable(durableIndex);
        dispatcher.durable(durableIndex);
    }

    /** Reloads the state machines after a snapshot has replaced the log. */
    public void installed(long index) {
        dispatcher.installed(index);
        loop.execute(() -> {
            AppliedState state = machines.state();
            if (state != null && index > state.index()) {
                recover();
            }
        });
    }

    /** Notes that a copy of the leader's snapshot has become the current one. */
    public void copied() {
        loop.execute(() -> {
            snapshots.reset();
            initialFiles.onCopied();
            recover();
        });
    }

    /** Returns whether the state machines are still in the log from before this member's start or admission. */
    public boolean isReplaying() {
        return appliedIndex() < replayIndex || !machines.configuration().contains(node.self());
    }

    @Override
    public Progress progress() {
        return progress;
    }

    @Override
    public boolean canSnapshot() {
        return !isRestoring
                && !isReplaying()
                && halts.isEmpty()
                && !machines.used().isEmpty();
    }

    @Override
    public void snapshot(CompletableFuture<Void> done) {
        snapshots.takeNow(done);
    }

    @Override
    public void whenApplied(long index, Runnable task) {
        loop.execute(() -> indexWaiters.await(index, () -> node.loop().execute(task), stopped -> {}));
    }

    @Override
    public boolean isLogAtLimit() {
        return snapshots.isAtHaltLimit();
    }

    /** Registers this member's own committed commands, in log order and before their entries are delivered. */
    public void awaitResults(List<CommittedCommands> committed) {
        loop.execute(() -> resultWaiters.add(committed));
    }

    @Override
    public void watch(long session) {
        loop.execute(() -> clients.watch(session));
    }

    @Override
    public void unwatch(Collection<Long> sessions) {
        loop.execute(() -> sessions.forEach(clients::unwatch));
    }

    @Override
    public void resend(long session, Session.Run committed) {
        loop.execute(() -> clients.resend(session, committed));
    }

    /** Called by any thread. */
    public MachinesStatus status() {
        long applied = indexWaiters.highestApplied(); // first, so that no halt up to this index is missed
        return MachineStatuses.of(
                applied, halts.all(), skipTargets, node.config().options().machines(), machines);
    }

    /** Called by any thread. */
    public boolean isRestoring() {
        return isRestoring;
    }

    /** Called by any thread. */
    @Override
    public long appliedIndex() {
        return indexWaiters.highestApplied();
    }

    @Override
    public @Nullable String haltMessage(boolean ignoringRawEntries) {
        return inspector.haltMessage(ignoringRawEntries);
    }

    /** Called by any thread. */
    public MachineInspector inspector() {
        return inspector;
    }

    public WaitingWorkCheck waitingWork() {
        return waitingWork;
    }

    public BatchEvaluator evaluator() {
        return evaluator;
    }

    /** Returns whether the current snapshot may hold a state that is known to be wrong. */
    @Override
    public boolean isSnapshotWrong() {
        return divergences.isSnapshotWrong();
    }

    @Override
    public long neededSnapshotIndex() {
        long index = Math.max(halts.neededSnapshotIndex(), initialFiles.neededSnapshotIndex());
        return index == 0 ? 0 : Math.max(index, snapshots.coveredIndex() + 1);
    }

    @Override
    public SkipTargets skipTargets() {
        return skipTargets;
    }

    /** Called by any thread. */
    public MachineReader reader() {
        return reader;
    }

    @Override
    public StuckMonitor stuck() {
        return stuck;
    }

    @Override
    public boolean prefersAnotherLeader() {
        return abandoned.prefersAnotherLeader();
    }

    public DivergenceDetector.Machines divergences() {
        return divergences;
    }

    /** Replaces the state by the leader's, and then passes on the last discarded index, on the state machine loop. */
    public void replaceState(long minIndex, LongConsumer then) {
        divergences.replace(minIndex, then);
    }

    /** Returns whether an operator's {@link #replaceState} is in flight. */
    public boolean isReplacing() {
        return divergences.isReplacing();
    }

    /** Returns whether a command or a snapshot has reached any state machine. */
    public boolean hasState() {
        return !machines.used().isEmpty() || halts.isAnyStateWrong();
    }

    /** Called by any thread. */
    public SnapshotScheduler snapshots() {
        return snapshots;
    }

    /** Called by any thread. */
    public HaltController halts() {
        return halts;
    }

    /** Takes the last snapshot of a closing member. No command follows it, because that would have to be replayed. */
    public CompletableFuture<Void> stopApplyingAndSnapshot() {
        loop.execute(this::closeFeed);
        return snapshots.takeBeforeReplay();
    }

    /** Fails all pending reads and commands because the member is stopping. Called by any thread. */
    public void close(RaftException reason) {
        machines.stop(reason);
        RaftException closed = Failures.closed("The member has stopped.", reason);
        reader.close(closed);
        if (machines.all().stream().anyMatch(machine -> machine.machine() instanceof Evaluator)) {
            timeout.memberStopped();
        }
        loop.execute(() -> {
            feed = null;
            indexWaiters.failAll(closed);
            resultWaiters.close(reason);
            machines.memory().close();
        });
    }

    /** Records which entries the state machines have applied. Called at a clean stop, before {@link #closeInstances}. */
    public void saveProgress(boolean mayResume) {
        loop.execute(() -> {
            history.close(appliedIndex());
            if (mayResume) {
                machines.keepFiles();
            }
        });
    }

    /** Closes the state machines after {@link #close}, and then runs a task on their loop. */
    public void closeInstances(Runnable then) {
        loop.execute(() -> machines.close(() -> {
            snapshots.close();
            then.run();
        }));
    }

    /** Returns whether a state machine may have read a corrupt file, so that only a peer can repair the snapshot. */
    public boolean hasCorruptFile() {
        return machines.corruptFile() != null;
    }

    /** Rebuilds the state machines that shared a corrupt file with the snapshot, which has been replaced. */
    public void snapshotRepaired() {
        loop.execute(() -> {
            if (hasCorruptFile()) {
                recover();
            }
        });
    }

    public InitialFilesComparison initialFiles() {
        return initialFiles;
    }

    /** Makes snapshots include the files that the factories wrote. Returns whether there are any. Runs on their loop. */
    public boolean keepInitialFiles() {
        return machines.lifecycle().initialFiles().keepAll(machines);
    }

    /** Restores the state machines that need it from the current snapshot, and feeds them the log after it. */
    private void recover() {
        if (machines.isStopped()) {
            return;
        }
        isRestoring = true;
        reader.onRestore();
        clients.onRestore();
        closeFeed();
        if (halts.isRecording()) {
            return; // called again when the record is on disk
        }
        try {
            if (machines.recover()) {
                snapshots.reset();
            }
        } catch (IOException e) {
            corruption.found(e, () -> loop.execute(this::recover));
            return;
        } catch (RuntimeException | Error e) {
            node.loop().execute(() -> node.fail(e));
            return;
        }
        if (machines.lifecycle().isBusy()) {
            machines.lifecycle().whenUnused(this::recover);
            return;
        }
        AppliedState state = Objects.requireNonNull(machines.state());
        skips.checkSnapshot();
        divergences.afterLoad(state);
        progressed(state);
        openFeed(machines.nextIndex(state));
    }

    private void closeFeed() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }

    private void openFeed(long fromIndex) {
        Sink sink = new Sink();
        feed = dispatcher.feed(fromIndex, Long.MAX_VALUE, sink);
        sink.source = feed;
        feed.credit(Long.MAX_VALUE); // no flow control needed: the sink returns what it has not applied
    }

    /** Receives the entries of one feed, and ignores them once a newer feed has replaced it. */
    private final class Sink implements EntryDispatcher.Sink {
        private EntryDispatcher.@Nullable Feed source;

        @Override
        public void accept(List<LogEntry> entries) {
            AppliedState state = machines.state();
            if (source == null || source != feed || state == null || machines.isStopped()) {
                return;
            }
            long startNanos = loop.nanoTime();
            boolean mayContinue = applier.apply(entries, state);
            machines.addApplyingTime(loop.nanoTime() - startNanos);
            progressed(state);
            if (mayContinue) {
                pauseIfDue(source, entries, state.index());
                snapshots.takeIfDue();
            } else if (skips.isWaiting()) {
                closeFeed();
                loop.schedule(node.config().tickNanos(), StateMachineRunner.this::recover);
            } else {
                recover();
            }
        }

        /** After a batch that has reached its limit, lets the loop run its other tasks, such as reads. */
        private void pauseIfDue(EntryDispatcher.Feed from, List<LogEntry> entries, long appliedIndex) {
            if (batchLimit.isReached()) {
                batchLimit.reset();
                int appliedCount = (int) Math.min(
                        entries.size(), appliedIndex + 1 - entries.get(0).index());
                from.resumeLater(entries.subList(appliedCount, entries.size()));
            }
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            if (source == feed && cause instanceof CompactedException) {
                recover(); // there is a newer snapshot
            }
        }
    }

    /**
     * Notifies the callers that wait for the applied entries, once no state machine is being rebuilt or catching up.
     */
    private void progressed(AppliedState state) {
        if (allowsEarlyResults()) {
            indexWaiters.setHighestApplied(state.index());
            publishProgress(state);
            clients.flush();
            resultWaiters.completeUpTo(state.index());
        }
        machines.endBatch();
        storeRepair.check(state.index());
        mismatchRepair.check(state.term());
        fullDiskRepair.check();
        evaluator.afterApplying();
        waitingWork.afterApplying();
        initialFiles.afterBatch(state.index());
        machines.all().forEach(HostedMachine::publishUsage);
        indexWaiters.setHighestApplied(state.index()); // before any caller is notified
        isRestoring = !machines.isCaughtUp();
        healthyIndex = machines.isCaughtUp() && halts.isEmpty() ? state.index() : 0;
        if (machines.isCaughtUp()) {
            if (state.index() >= replayIndex) {
                history.afterReplay();
            }
            publishProgress(state);
            clients.flush();
            indexWaiters.completeUpTo(state.index());
            resultWaiters.completeUpTo(state.index());
            reader.onProgress();
        }
        machines.memory().applied(state.index(), isReplaying());
    }

    private boolean allowsEarlyResults() {
        boolean isHealthy = !isRestoring && machines.isCaughtUp() && halts.isEmpty() && !isReplaying();
        return isHealthy && machines.allowEarlyResults();
    }

    private void publishProgress(AppliedState state) {
        long haltedIndex = halts.isEmpty() ? 0 : halts.all().get(0).index();
        boolean hasResumed = progress.isHalted() && haltedIndex == 0;
        progress = new Progress(
                state.index(),
                haltedIndex,
                hasResumed ? state.index() : progress.resumedIndex(),
                halts.appliedByHalted(snapshots.coveredIndex()),
                halts.inDoubtByHalted());
    }
}
