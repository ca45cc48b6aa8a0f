package dev.pando.runtime.node;

import dev.pando.ClosedException;
import dev.pando.RaftException;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.internal.FailureCause;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.ElectionTimeouts;
import dev.pando.runtime.context.EntryLimit;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.runtime.log.SavedCommitIndex;
import dev.pando.runtime.quiescence.Quiescence;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Drives one Raft group on an event loop: it ticks the {@link RaftCore}, steps it with events and processes the
 * {@link Ready} batches that it produces. It leaves all other work to the {@link NodeComponents}, which it calls on the
 * same loop.
 */
public final class RaftNode implements NodeContext {
    /**
     * The size limit of one log read for a follower that is catching up. Larger reads delay appends for longer when
     * they share a disk or CPUs.
     */
    private static final int MAX_LOAD_BYTES = 512 << 10;

    private final NodeResources resources;
    private final EntryLimit entryLimit;
    private final ElectionTimeouts electionTimeouts;
    private final RaftCore core;
    private final CoreObserver observer;
    private final Rejections rejections = new Rejections(this);
    private final HistoryConflicts historyConflicts;
    private final NodeComponents components;
    private final @Nullable Quiescence quiescence;

    /** Callbacks that wait for an {@link Outcome}, by request id. */
    private final Map<Long, Consumer<Outcome>> outcomeHandlers = new TreeMap<>();

    private StopListener stopListener = (reason, cause) -> {};
    private long requestIds;

    /** Set by {@link #start}. No {@link Ready} is processed before that, even if callers have made requests. */
    private boolean started;

    private boolean stopped;

    /** The failure that stopped the node; null while it runs and after a normal close. */
    private @Nullable Throwable stopCause;

    /** Cleans up after a node has stopped. Called on the node's event loop. */
    public interface StopListener {
        /**
         * Releases all resources.
         *
         * @param reason the exception that operations fail with from now on
         * @param cause null if the application asked for the stop
         */
        void stopped(RaftException reason, @Nullable Throwable cause);
    }

    public RaftNode(NodeResources resources) {
        this.resources = resources;
        this.entryLimit =
                new EntryLimit(config().maxEntryBytes(), resources.identity().highestEntryLimit(), loop()::nanoTime);
        int earlierTimeoutMs = isHosted() ? 0 : resources.identity().electionTimeoutMs();
        this.electionTimeouts = new ElectionTimeouts(config().electionTimeoutMs(), earlierTimeoutMs, loop()::nanoTime);
        long randomSeed = resources.environment().random();
        SavedCommitIndex savedCommitIndex = new SavedCommitIndex(resources);
        this.core = new RaftCore(
                config().core(),
                group(),
                self(),
                resources.store().recoveredHardState(),
                savedCommitIndex.recover(),
                randomSeed);
        core.avoidPastTerms(randomSeed);
        this.observer = resources.environment().observer();
        this.historyConflicts = new HistoryConflicts(this, resources);
        this.components = new NodeComponents(this, resources, savedCommitIndex);
        this.quiescence = components.quiescence;
        loop().afterTasks(this::flush);
        observer.onStart(core, resources.store());
    }

    /** Must be called before any task that can stop the node is submitted to its event loop. */
    public void onStop(StopListener listener) {
        stopListener = listener;
    }

    /** Starts taking part in the Raft group. Called on the node's event loop. */
    public void start() {
        started = true;
        components.installer.resume();
        if (components.machines != null) {
            components.machines.begin();
        }
        if (components.pressure != null) {
            components.pressure.start();
        }
        components.applier.advance(core.commitIndex(), List.of());
        if (quiescence == null) {
            scheduleTick();
        } else {
            quiescence.start();
        }
        components.stateChanges.notifyChanges();
        components.repairCoordinator.begin();
        if (components.recoveryGuard != null) {
            components.recoveryGuard.start();
        }
    }

    // Inputs

    /**
     * Schedules only the next tick, so a pause of the process counts as one tick. The member then processes its queued
     * messages before it suspects the leader.
     */
    private void scheduleTick() {
        loop().schedule(config().tickNanos(), () -> {
            if (!stopped) {
                scheduleTick();
                ComponentCycle.tickAll(this);
            }
        });
    }

    /** Ticks the Raft core. Only a leader keeps its own pace while another member has a longer election timeout. */
    void tickCore() {
        if (!isHosted()) { // hosts connect only if their timeouts are equal
            resources.identity().setElectionTimeoutMs(electionTimeouts.longestMs());
        }
        boolean isDue = electionTimeouts.tick();
        if (isDue || isLeader()) {
            step(new Event.Tick());
        }
    }

    private boolean isHosted() {
        return resources.environment().groupName() != null;
    }

    /** Measures the free space of a disk in memory, which has neither a host nor a watchdog to measure it. */
    void measureUnwatchedDisk() {
        if (!isHosted() && !resources.environment().watchesDataDirectory()) {
            resources.diskBudget().measureFreeSpace();
        }
    }

    @Override
    public boolean isResponsive(MemberId member) {
        return member.equals(self())
                || core.followers().stream()
                        .anyMatch(follower -> follower.member().equals(member)
                                && silentTicks(follower) < config().core().electionTicks());
    }

    /** Includes the ticks that a quiescent leader has not counted. */
    private int silentTicks(FollowerStatus follower) {
        return quiescence == null ? follower.silentTicks() : quiescence.silentTicks(follower);
    }

    @Override
    public void storageFailed(IOException cause) {
        fail(MemberLoops.storageFailed(cause));
    }

    // Outputs

    /** Processes the Raft core's output after a batch of events. */
    private void flush() {
        if (started) {
            components.voterChecks.beforeOutput();
            if (components.witnessHandover != null) {
                components.witnessHandover.proceed();
            }
            processAllReady();
            if (quiescence != null && quiescence.afterTasks()) {
                processAllReady();
            }
            components.memory.update();
            components.catchUps.releaseAcknowledged();
        }
        components.peers.flush();
    }

    private void processAllReady() {
        historyConflicts.check(); // first, so that a member of another history sends nothing more
        if (!stopped) {
            components.stateChanges.notifyChanges(); // a leader may have stepped down without producing a Ready
        }
        while (!stopped && core.hasReady()) {
            Ready ready = core.ready();
            observer.onReady(core, ready);
            processReady(ready);
        }
        if (core.isToldOfRemoval() && !stopped) {
            components.lifecycle.removed();
        }
        if (core.lackingIndex() != 0 && !stopped) {
            resources.identity().lostEntries();
            fail(FailureCause.unusableData("Member " + self() + " has acknowledged entries up to " + core.lackingIndex()
                    + ", but its log ends at " + core.lastIndex()
                    + ". Its data was restored from an earlier copy, or its disk lost synced"
                    + " writes. The data can't be used again: move the directory to a safe place, and replace this"
                    + " member by joining as a new member with an empty one."));
        }
    }

    private void processReady(Ready ready) {
        updateSoleVoterReads();
        for (Message message : ready.messages()) {
            send(message, message instanceof Message.AppendRequest && isAwaitedBy(message.to(), ready.committed()));
        }
        components.peers.flush(); // send before the local write, so that followers sync in parallel
        Ready.Persist persist = ready.persist();
        if (persist != null && persist.restart() != null) {
            components.installer.begin(persist.restart());
        }
        ready.fetches().forEach(components::fetchSnapshot);
        components.writer.submit(ready.persist(), ready.messagesAfterPersist());
        for (Ready.Load load : ready.loads()) {
            components.catchUps.load(load);
        }
        for (Outcome outcome : ready.outcomes()) {
            Consumer<Outcome> waiting = outcomeHandlers.remove(outcome.requestId());
            if (waiting != null) {
                waiting.accept(outcome);
            }
        }
        components.monitor.commitTimes().committed(ready.commitIndex());
        components.applier.advance(ready.commitIndex(), ready.committed());
        components.statusPublisher.progressed();
        components.configChanges.proceed();
        components.stateChanges.notifyChanges();
    }

    private void updateSoleVoterReads() {
        components.soleVoterReads.update(
                core, stopped || components.validator.skipCheck().hasUncommitted());
    }

    void send(Message message) {
        send(message, true);
    }

    private void send(Message message, boolean isCommitAwaited) {
        if (!stopped
                && !(message instanceof Message.AppendResponse && components.lifecycle.withholdsAcknowledgements())) {
            observer.beforeSend(core, message);
            components.peers.send(message, isCommitAwaited);
        }
    }

    /**
     * Whether a member may be waiting to learn that these entries are committed. It waits for the entries that it has
     * forwarded. A lone entry from a client or another member is announced to all, since no further request may follow.
     */
    private boolean isAwaitedBy(MemberId member, List<LogEntry> committed) {
        for (EntryRun run : Entries.runsOf(committed)) {
            LogEntry first = run.first();
            if (first.kind() != EntryKind.DATA
                    || (committed.size() == 1 && first.session() != components.memberSession.id())
                    || components.appends.isAwaitedBy(member, first.index())) {
                return true;
            }
        }
        return committed.isEmpty() && !loop().isPoolBusy(); // on a busy host, the next append may replace a heartbeat
    }

    @Override
    public void flushCommitIndex() {
        components.peers.flushCommitIndex();
    }

    @Override
    public void respond(Connection connection, Packet packet) {
        components.peers.respond(connection, packet);
    }

    void load(Ready.Load load) {
        int maxBytes = Math.min(load.maxBytes(), MAX_LOAD_BYTES);
        resources.loops().reader.execute(() -> {
            List<LogEntry> entries;
            try {
                entries = resources.store().readOnce(load.fromIndex(), Long.MAX_VALUE, maxBytes);
            } catch (IOException e) {
                components.repairCoordinator.found(e, () -> load(load));
                return;
            }
            loop().execute(() -> step(new Event.Loaded(load.follower(), load.fromIndex(), entries)));
        });
    }

    @Override
    public void step(Event event) {
        if (quiescence != null) {
            quiescence.beforeStep(event);
        }
        core.setClock(loop().nanoTime()); // for each event, since an outdated time on a grant would shorten its lease
        observer.beforeStep(core, event);
        core.step(event);
    }

    @Override
    public void request(LongFunction<Event> event, Consumer<Outcome> onOutcome) {
        long id = nextRequestId();
        outcomeHandlers.put(id, onOutcome);
        step(event.apply(id));
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Consumer<Outcome> onOutcome) {
        components().appends.afterSideTasks(() -> request(id -> new Event.Transfer(id, target), onOutcome));
    }

    @Override
    public void endDeliveries(Runnable then) {
        components().appends.endSideTasks(then);
    }

    /** Whether a {@link #request} waits for its outcome. */
    boolean hasPendingRequests() {
        return !outcomeHandlers.isEmpty();
    }

    @Override
    public void servesByLease() {
        observer.beforeLeaseRead(core);
    }

    @Override
    public boolean isFarBehind() {
        return components.writer.isFarBehind() || components.memory.isDiskBacklogFull() || isPausedForCompaction();
    }

    boolean isPausedForCompaction() {
        return components.pressure != null && components.pressure.isPaused();
    }

    @Override
    public long propose(Proposal proposal) {
        if (isFarBehind() || components.memory.isBacklogFull()) {
            return 0;
        }
        long before = core.lastIndex();
        step(new Event.Propose(nextRequestId(), proposal));
        if (core.lastIndex() != before + proposal.size()) {
            return 0;
        }
        components.monitor.commitTimes().appended(before + 1, core.lastIndex());
        return before + 1;
    }

    @Override
    public boolean sendToLeader(Packet packet) {
        if (quiescence != null) {
            quiescence.beforeForwarding(packet);
        }
        MemberId leader = core.leader();
        return leader != null && components.peers.send(leader, packet);
    }

    @Override
    public boolean sendTo(MemberId member, Packet packet) {
        return components.peers.sendEitherWay(member, packet);
    }

    // Shutdown

    @Override
    public void fail(Throwable cause) {
        if (!stopped) {
            String detail = "The member is stopping after a failure: " + Failures.messageOf(cause);
            Cleanup.attempt(() -> components.monitor.failed(detail, cause), log());
            stop(cause);
        }
    }

    @Override
    public void stop(@Nullable Throwable cause) {
        if (stopped) {
            return;
        }
        stopped = true;
        stopCause = cause;
        updateSoleVoterReads();
        observer.onStop();
        if (quiescence != null) {
            quiescence.stop();
        }
        RaftException reason = cause instanceof RaftException raft ? raft : closedBy(cause);
        ComponentCycle.stopAll(this, reason);
        stopListener.stopped(reason, cause);
    }

    /** Describes why the node has stopped, for its status. */
    String stopMessage() {
        return Failures.messageOf(closedBy(stopCause));
    }

    private static ClosedException closedBy(@Nullable Throwable cause) {
        return Failures.closed(cause == null ? "The member is closed." : "The member has stopped.", cause);
    }

    // Accessors

    @Override
    public EventLoop loop() {
        return resources.loops().node;
    }

    Descent descent() {
        return resources.descent();
    }

    public NodeComponents components() {
        return components;
    }

    @Override
    public NodeConfig config() {
        return resources.config();
    }

    @Override
    public EntryLimit entryLimit() {
        return entryLimit;
    }

    @Override
    public ElectionTimeouts electionTimeouts() {
        return electionTimeouts;
    }

    @Override
    public ReplicaBudgets budgets() {
        return resources.environment().budgets();
    }

    @Override
    public RaftCore core() {
        return core;
    }

    @Override
    public Configuration configuration() {
        return core.configuration().configuration();
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Nullable Throwable stopCause() {
        return stopCause;
    }

    @Override
    public MemberLogger log() {
        return resources.log();
    }

    @Override
    public MemberId self() {
        return resources.identity().member();
    }

    @Override
    public String advertised() {
        return resources.identity().advertised();
    }

    @Override
    public ClusterId cluster() {
        return resources.identity().cluster();
    }

    @Override
    public long group() {
        return NodeConfig.GROUP;
    }

    @Override
    public boolean isLeader() {
        return core.role() == Role.LEADER;
    }

    @Override
    public long term() {
        return core.term();
    }

    @Override
    public long commitIndex() {
        return core.commitIndex();
    }

    @Override
    public long appliedIndex() {
        return components.applier.applied();
    }

    @Override
    public boolean hasAppliedOwnTerm() {
        long applied = components.applier.applied(); // below the base index while a snapshot is being loaded
        return applied >= core.baseIndex() && core.termAt(applied) == core.term();
    }

    @Override
    public long nextRequestId() {
        return ++requestIds;
    }

    @Override
    public Rejections rejections() {
        return rejections;
    }
}
