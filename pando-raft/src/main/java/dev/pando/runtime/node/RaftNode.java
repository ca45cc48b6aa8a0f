package dev.pando.runtime.node;

import dev.pando.ClosedException;
import dev.pando.InvalidDataException;
import dev.pando.MachinesStatus;
import dev.pando.RaftException;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.append.AppendRouter;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.leadership.LeaderPriorityMonitor;
import dev.pando.runtime.leadership.StalledLeaderMonitor;
import dev.pando.runtime.log.Applier;
import dev.pando.runtime.log.AsyncLogWriter;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.log.TailServer;
import dev.pando.runtime.membership.AddressUpdater;
import dev.pando.runtime.membership.ConfigChangeQueue;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.membership.UnresponsiveMemberRemover;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.IncarnationRegistry;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.runtime.repair.RepairCoordinator;
import dev.pando.runtime.repair.RepairRequestHandler;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.SnapshotInstaller;
import dev.pando.runtime.snapshot.SnapshotListener;
import dev.pando.runtime.snapshot.SnapshotRouter;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Drives one Raft group on an event loop. Only this class steps the {@link RaftCore} and processes the {@link Ready}
 * batches that the core produces. Other work is delegated to components that it calls on the same loop, such as {@link
 * PacketRouter}, {@link AppendRouter}, {@link LeaderRequestRouter}, {@link ConfigChangeQueue}, {@link
 * MembershipLifecycle}, {@link PeerConnections}, {@link Applier} and {@link AsyncLogWriter}.
 */
public final class RaftNode implements NodeContext, SnapshotListener {
    /** A learner is removed after it makes no progress for this many join timeouts. */
    private static final long LEARNERS_JOIN_TIMEOUTS = 10;

    /**
     * The size limit of one log read for a follower that is catching up. Larger reads delay appends for longer when
     * they share a disk or CPUs.
     */
    private static final int MAX_LOAD_BYTES = 512 << 10;

    private final NodeResources parts;
    private final EventLoop loop;
    private final EntryDispatcher dispatcher;
    private final MachineRegistry registry;
    private final PeerDialer dialer;
    private final RaftCore core;
    private final NodeMonitor monitor;
    private final SessionTable sessions = new SessionTable();
    private final AsyncLogWriter writer;
    private final Applier applier;
    private final IncarnationRegistry processes = new IncarnationRegistry();
    private final PeerConnections peers;
    private final Rejections refusals = new Rejections(this);
    private final AddressUpdater addressUpdater;
    private final LeaderPriorityMonitor priorityMonitor;
    private final StalledLeaderMonitor stalledLeader;
    private final UnresponsiveMemberRemover unresponsiveMembers;
    private final ProtocolLevelManager level;
    private final MemberSession memberSession;
    private final AppendRouter appends;
    private final LeaderRequestRouter requests;
    private final ConfigChangeQueue membership;
    private final PacketRouter packetRouter;
    private final StatusPublisher statusPublisher;
    private final CoreObserver observer;
    private final SnapshotRouter snapshots;
    private final SnapshotInstaller installer;
    private final LogCompactor compactor;
    private final RepairCoordinator repairCoordinator;
    private final MembershipLifecycle lifecycle;
    private final StateChangeNotifier stateChanges;

    /** Null if no state machines are registered, and the application uses the log directly. */
    private final @Nullable StateMachineRunner machines;

    /** Callbacks that wait for an {@link Outcome}, by request id. */
    private final Map<Long, Consumer<Outcome>> outcomeHandlers = new TreeMap<>();

    private long requestIds;

    /** Set by {@link #start}. No {@link Ready} is processed before that, even if callers have made requests. */
    private boolean started;

    private boolean stopped;

    /**
     * Whether other members may be waiting for the commits in the current {@link Ready}; see {@link
     * #isAwaitedElsewhere}.
     */
    private boolean isCommitAwaited = true;

    public RaftNode(NodeResources parts, EntryDispatcher dispatcher) {
        this.parts = parts;
        this.dispatcher = dispatcher;
        this.registry = new MachineRegistry(parts.machines());
        this.loop = parts.loop();
        this.core = new RaftCore(
                parts.coreOptions(),
                parts.group(),
                parts.self(),
                parts.store().recoveredHardState(),
                parts.store().recoveredLog(),
                parts.environment().random());
        this.observer = parts.environment().witness();
        this.monitor = new NodeMonitor(this, parts);
        this.writer = new AsyncLogWriter(
                loop,
                parts.writerLoop(),
                parts.store(),
                parts.coreOptions().maxUncommittedBytes() + parts.coreOptions().maxInflightBytes(),
                monitor.writeTimes(),
                observer::wrote,
                this::persisted,
                this::send,
                this::storageFailed);
        this.peers = new PeerConnections(new PeerWiring(this, parts), processes);
        this.level = new ProtocolLevelManager(this, peers, parts.highestLevel());
        this.dialer = new PeerDialer(this, parts, level);
        this.repairCoordinator = new RepairCoordinator(this, parts, monitor, dialer, this, this::machines);
        this.applier = new Applier(
                loop, parts.readerLoop(), parts.store(), core::durableIndex, this::applied, repairCoordinator::found);
        this.priorityMonitor = new LeaderPriorityMonitor(this, peers);
        this.stalledLeader = new StalledLeaderMonitor(this);
        this.memberSession = new MemberSession(
                loop,
                parts.callbackLoop(),
                parts.environment()::random,
                electionTicks(),
                session -> appends().openOwn(session),
                append -> appends().fromHere(append),
                this::claim);
        this.requests = new LeaderRequestRouter(this);
        this.membership = new ConfigChangeQueue(this, level, processes, dialer);
        this.unresponsiveMembers = new UnresponsiveMemberRemover(
                this, membership, parts.removeSilentMs(), LEARNERS_JOIN_TIMEOUTS * parts.joinTimeoutMs());
        this.lifecycle = new MembershipLifecycle(this, parts, memberSession, requests, peers, level, dialer);
        this.addressUpdater = new AddressUpdater(this, lifecycle, level, requests);
        this.compactor = new LogCompactor(this, parts, monitor, repairCoordinator, this);
        this.machines = parts.machines().isEmpty()
                ? null
                : new StateMachineRunner(this, parts, monitor, repairCoordinator, compactor, this::toClient);
        this.appends = new AppendRouter(this, sessions, memberSession, registry, machines);
        this.packetRouter = new PacketRouter(
                this,
                peers,
                appends,
                new TailServer(this, requests, dispatcher, parts.group()),
                new RepairRequestHandler(this, parts, repairCoordinator));
        this.statusPublisher = new StatusPublisher(this, parts.callbackLoop());
        this.snapshots = new SnapshotRouter(this, parts, repairCoordinator, this);
        this.installer = new SnapshotInstaller(this, parts, monitor, repairCoordinator, this, applier);
        this.stateChanges = new StateChangeNotifier(this);
        loop.afterTasks(this::flush);
        observer.begins(core, parts.store());
    }

    /** Starts taking part in the Raft group. Called on the node's event loop. */
    public void start() {
        started = true;
        installer.resume();
        if (machines != null) {
            machines.begin();
        }
        applier.advance(core.commitIndex(), List.of());
        scheduleTick();
        stateChanges.notice();
        repairCoordinator.begin();
    }

    /** Bootstraps a new cluster with this member as its only voter. */
    public void bootstrapCluster() {
        ask(id -> new Event.Found(id, Configuration.of(new Server(self(), advertised()))), outcome -> {
            if (outcome instanceof Outcome.Refused refused) {
                fail(new IllegalStateException(
                        "The Raft core rejected bootstrapping the cluster: " + refused.detail()));
            }
        });
    }

    // Inputs

    private void scheduleTick() {
        loop.schedule(parts.coreOptions().tickMs() * 1_000_000L, () -> {
            if (!stopped) {
                scheduleTick();
                tick();
            }
        });
    }

    private void tick() {
        step(new Event.Tick());
        appends.tick();
        memberSession.tick();
        requests.tick();
        membership.tick();
        addressUpdater.tick();
        priorityMonitor.tick();
        level.tick();
        unresponsiveMembers.tick();
        snapshots.tick();
        writer.tick();
        if (writer.lackOfRoom() != null) {
            compactor.giveWay();
        }
        monitor.tick(writer.underWayNanos(), writer.lackOfRoom());
        stalledLeader.tick(writer.underWayNanos(), writer.sinceNanos());
        lifecycle.tick();
        statusPublisher.refresh();
    }

    private void persisted(Event event) {
        if (!stopped) {
            step(event);
            installer.proceed();
            compactor.proceed();
            applier.readOn();
            if (core.durableIndex() > 0) {
                parts.identity().established(configuration().contains(self()));
            }
            dispatcher.durable(core.durableIndex());
            if (machines != null) {
                machines.durable(core.durableIndex());
            }
        }
    }

    private void applied(List<LogEntry> entries) {
        observer.applies(core, entries);
        for (EntryRun run : Entries.runsOf(entries)) {
            sessions.apply(run);
        }
        monitor.measurements().applied(entries);
        statusPublisher.progressed();
        if (machines == null) {
            checkNoCommands(entries);
            dispatcher.applied(entries, core.durableIndex());
            memberSession.applied(entries);
        } else {
            memberSession.applied(entries); // register result waiters before the commands are applied
            machines.applied(entries, core.durableIndex());
            dispatcher.applied(entries, core.durableIndex());
        }
        appends.applied(entries);
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry entry = run.first();
            if (entry.kind() == EntryKind.CONFIG) {
                lifecycle.applied(entry.index(), Configuration.decode(entry.payload()));
            }
        }
    }

    private void checkNoCommands(List<LogEntry> entries) {
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry entry = run.first();
            if (entry.machine() != 0) {
                fail(new InvalidDataException("Entry " + entry.index()
                        + " is a state machine command, but this member was started without state machines."
                        + " Register the cluster's state machines with RaftOptions.machine, then resume the member."));
                return;
            }
        }
    }

    private void toClient(long session, Packet packet) {
        appends.toClient(session, packet);
    }

    PeerDialer dialer() {
        return dialer;
    }

    public MachineRegistry registry() {
        return registry;
    }

    /** Registers the local callers that wait for the results of these committed commands. */
    void claim(List<CommittedCommands> committed) {
        if (machines != null) {
            machines.claim(committed);
        }
    }

    @Override
    public void compacted(long base) {
        step(new Event.Compacted(base));
        installer.compacted(base);
    }

    @Override
    public void fetched(MemberId from, SnapshotPoint point) {
        observer.fetched(core, from);
        installer.fetched(from);
        step(new Event.SnapshotFetched(point));
    }

    @Override
    public void installed(AppliedState state) {
        SnapshotPoint point = state.point();
        observer.installs(core, point);
        sessions.become(state.sessions());
        dispatcher.installed(point.index());
        if (machines != null) {
            machines.installed(point.index());
        }
        memberSession.installed(sessions);
        lifecycle.applied(point.configuration().index(), point.configuration().configuration());
    }

    @Override
    public boolean mayBeThere(MemberId member) {
        return member.equals(self())
                || core.followers().stream()
                        .anyMatch(follower -> follower.member().equals(member)
                                && follower.silentTicks() < parts.coreOptions().electionTicks());
    }

    @Override
    public void roomMade() {
        writer.roomMade();
    }

    /** Checks which process is the given member, after a second process claimed its id. */
    void findOut(MemberId member, long incarnation) {
        if (!stopped) {
            peers.findOut(member, incarnation);
        }
    }

    public ProtocolLevelManager level() {
        return level;
    }

    /** The process incarnations of the other members. May be called from any thread. */
    public IncarnationRegistry processes() {
        return processes;
    }

    @Override
    public void storageFailed(IOException cause) {
        fail(MemberLoops.storageFailed(cause));
    }

    // Outputs

    /** Processes the Raft core's output after a batch of events. */
    private void flush() {
        if (started) {
            processAllReady();
        }
        peers.flush();
    }

    private void processAllReady() {
        if (!stopped) {
            stateChanges.notice(); // a leader may have stepped down without producing a Ready
        }
        while (!stopped && core.hasReady()) {
            Ready ready = core.ready();
            observer.ready(core, ready);
            processReady(ready);
        }
        if (core.isToldOfRemoval() && !stopped) {
            lifecycle.removed();
        }
        if (core.lackingIndex() != 0 && !stopped) {
            parts.identity().lacking();
            fail(new InvalidDataException("Member " + self() + " has acknowledged entries up to " + core.lackingIndex()
                    + ", but its log ends at " + core.lastIndex()
                    + ". Its data was restored from an earlier copy, or its disk lost synced"
                    + " writes. The data can't be used again: replace this member by joining as a"
                    + " new member with an empty data directory."));
        }
    }

    private void processReady(Ready ready) {
        isCommitAwaited = isAwaitedElsewhere(ready.committed());
        ready.messages().forEach(this::send);
        isCommitAwaited = true;
        peers.flush(); // send before the local write, so that followers sync in parallel
        Ready.Persist persist = ready.persist();
        if (persist != null && persist.restart() != null) {
            installer.begin(persist.restart());
        }
        if (!installer.isUnderWay()) {
            ready.fetches().forEach(snapshots::fetch); // the core repeats a fetch for as long as it is needed
        }
        writer.submit(ready.persist(), ready.messagesAfterPersist());
        for (Ready.Load load : ready.loads()) {
            load(load);
        }
        for (Outcome outcome : ready.outcomes()) {
            Consumer<Outcome> waiting = outcomeHandlers.remove(outcome.requestId());
            if (waiting != null) {
                waiting.accept(outcome);
            }
        }
        monitor.commitTimes().committed(ready.commitIndex());
        applier.advance(ready.commitIndex(), ready.committed());
        statusPublisher.progressed();
        membership.proceed();
        stateChanges.notice();
    }

    private void send(Message message) {
        if (!stopped) {
            observer.sends(core, message);
            peers.send(message, isCommitAwaited);
        }
    }

    /**
     * Whether other members may be waiting to learn that these entries are committed. They are not waiting for entries
     * that this member's own callers appended.
     */
    private boolean isAwaitedElsewhere(List<LogEntry> committed) {
        for (EntryRun run : Entries.runsOf(committed)) {
            if (run.first().session() != memberSession.id() || run.first().kind() != EntryKind.DATA) {
                return true;
            }
        }
        return committed.isEmpty();
    }

    @Override
    public void tellCommitted() {
        peers.tellCommitted();
    }

    @Override
    public void answer(Connection connection, Packet packet) {
        peers.answer(connection, packet);
    }

    private void load(Ready.Load load) {
        int maxBytes = Math.min(load.maxBytes(), MAX_LOAD_BYTES);
        parts.readerLoop().execute(() -> {
            List<LogEntry> entries;
            try {
                entries = parts.store().readOnce(load.fromIndex(), Long.MAX_VALUE, maxBytes);
            } catch (IOException e) {
                repairCoordinator.found(e, () -> load(load));
                return;
            }
            loop.execute(() -> step(new Event.Loaded(load.follower(), load.fromIndex(), entries)));
        });
    }

    /** Passes an event to the Raft core. All events go through this method. */
    void step(Event event) {
        observer.steps(core, event);
        core.step(event);
    }

    @Override
    public void ask(LongFunction<Event> request, Consumer<Outcome> answer) {
        long id = nextRequestId();
        outcomeHandlers.put(id, answer);
        step(request.apply(id));
    }

    @Override
    public void servesByLease() {
        observer.servesByLease(core);
    }

    @Override
    public boolean isFarBehind() {
        return writer.isFarBehind();
    }

    @Override
    public long propose(Proposal proposal) {
        if (isFarBehind()) {
            return 0;
        }
        long before = core.lastIndex();
        step(new Event.Propose(nextRequestId(), proposal));
        if (core.lastIndex() != before + proposal.size()) {
            return 0;
        }
        monitor.commitTimes().appended(before + 1, core.lastIndex());
        return before + 1;
    }

    @Override
    public boolean sendToLeader(Packet packet) {
        MemberId leader = core.leader();
        return leader != null && peers.send(leader, packet);
    }

    @Override
    public boolean sendTo(MemberId member, Packet packet) {
        return peers.sendEitherWay(member, packet);
    }

    boolean sendToAnybody(int turn, Packet packet) {
        return peers.sendToAnybody(turn, packet);
    }

    // Shutdown

    @Override
    public void fail(Throwable cause) {
        if (!stopped) {
            monitor.failed("The member is stopping after a failure: " + cause.getMessage(), cause);
            stop(cause);
        }
    }

    @Override
    public void stop(@Nullable Throwable cause) {
        if (stopped) {
            return;
        }
        stopped = true;
        lifecycle.close();
        RaftException reason = cause instanceof RaftException raft ? raft : closedBy(cause);
        memberSession.close(reason);
        requests.close();
        snapshots.close();
        repairCoordinator.close();
        peers.close();
        parts.stopped(reason, cause);
    }

    private static ClosedException closedBy(@Nullable Throwable cause) {
        return cause == null
                ? new ClosedException("The member is closed.")
                : new ClosedException("The member has stopped: " + cause.getMessage(), cause);
    }

    // Accessors

    @Override
    public EventLoop loop() {
        return loop;
    }

    public AppendRouter appends() {
        return appends;
    }

    @Override
    public RaftCore core() {
        return core;
    }

    @Override
    public Configuration configuration() {
        return core.configuration().configuration();
    }

    /** The router for received packets. */
    PacketRouter packetRouter() {
        return packetRouter;
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    /** The client sessions as of the last applied entry. */
    public SessionTable sessions() {
        return sessions;
    }

    SnapshotRouter snapshots() {
        return snapshots;
    }

    /** Null if no state machines are registered. */
    public @Nullable StateMachineRunner machines() {
        return machines;
    }

    /** May be called from any thread. */
    Optional<MachinesStatus> machinesStatus() {
        return machines == null ? Optional.empty() : Optional.of(machines.status());
    }

    /** Whether this member is the leader and commits are stalled on its own disk and those of too many followers. */
    boolean isStalled() {
        return stalledLeader.isNeeded();
    }

    /** Manages how this member joins and leaves its cluster. */
    public MembershipLifecycle lifecycle() {
        return lifecycle;
    }

    public LogCompactor compactor() {
        return compactor;
    }

    /** May be called from any thread. */
    public RepairCoordinator repairCoordinator() {
        return repairCoordinator;
    }

    public MemberSession memberSession() {
        return memberSession;
    }

    public PeerConnections peers() {
        return peers;
    }

    /** The node's metrics and events. */
    public NodeMonitor monitor() {
        return monitor;
    }

    @Override
    public MemberLogger log() {
        return parts.log();
    }

    public LeaderRequestRouter requests() {
        return requests;
    }

    public ConfigChangeQueue membership() {
        return membership;
    }

    public StatusPublisher statusPublisher() {
        return statusPublisher;
    }

    @Override
    public MemberId self() {
        return parts.self();
    }

    @Override
    public int priority() {
        return parts.priority();
    }

    @Override
    public String advertised() {
        return parts.advertised();
    }

    @Override
    public ClusterId cluster() {
        return parts.identity().cluster();
    }

    @Override
    public long group() {
        return parts.group();
    }

    @Override
    public int maxEntryBytes() {
        return parts.maxEntryBytes();
    }

    @Override
    public int electionTimeoutMs() {
        return parts.coreOptions().electionTicks() * parts.coreOptions().tickMs();
    }

    @Override
    public long electionTimeoutNanos() {
        return electionTimeoutMs() * 1_000_000L;
    }

    @Override
    public int tickMs() {
        return parts.coreOptions().tickMs();
    }

    @Override
    public int electionTicks() {
        return parts.coreOptions().electionTicks();
    }

    @Override
    public boolean leads() {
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
        return applier.applied();
    }

    @Override
    public boolean hasAppliedOwnTerm() {
        long applied = applier.applied(); // below the base index while a snapshot is being loaded
        return applied >= core.baseIndex() && core.termAt(applied) == core.term();
    }

    @Override
    public long nextRequestId() {
        return ++requestIds;
    }

    Packet.StatusReply statusReply(long requestId) {
        return statusPublisher.statusReply(requestId);
    }

    @Override
    public Rejections refusals() {
        return refusals;
    }
}
