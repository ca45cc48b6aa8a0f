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
 * The loop that owns a group: it alone steps the rules, and carries out what they ask for (D3). What it does beyond
 * that stands in classes of their own, which it calls and which call it, all on its loop: {@link PacketRouter},
 * {@link AppendRouter}, {@link LeaderRequestRouter}, {@link ConfigChangeQueue}, {@link MembershipLifecycle}, {@link PeerConnections}, {@link Applier}, {@link AsyncLogWriter}.
 */
public final class RaftNode implements NodeContext, SnapshotListener {
    /** So many times as long as joining may take, a learner may get no further before it is removed. */
    private static final long LEARNERS_JOIN_TIMEOUTS = 10;

    /** Of one read for a follower that catches up. Larger pieces hold up appends for longer, where disk or processors are shared. */
    private static final int MAX_LOAD_BYTES = 512 << 10;

    private final NodeResources parts;
    private final EventLoop loop;
    private final EntryDispatcher delivery;
    private final MachineRegistry registry;
    private final PeerDialer dialer;
    private final RaftCore core;
    private final NodeMonitor observation;
    private final SessionTable sessions = new SessionTable();
    private final AsyncLogWriter writer;
    private final Applier applier;
    private final IncarnationRegistry processes = new IncarnationRegistry();
    private final PeerConnections links;
    private final Rejections refusals = new Rejections(this);
    private final AddressUpdater relocation;
    private final LeaderPriorityMonitor preference;
    private final StalledLeaderMonitor stalledLeader;
    private final UnresponsiveMemberRemover silentMembers;
    private final ProtocolLevelManager level;
    private final MemberSession own;
    private final AppendRouter appends;
    private final LeaderRequestRouter requests;
    private final ConfigChangeQueue membership;
    private final PacketRouter dispatch;
    private final StatusPublisher board;
    private final CoreObserver witness;
    private final SnapshotRouter snapshots;
    private final SnapshotInstaller installation;
    private final LogCompactor compaction;
    private final RepairCoordinator upkeep;
    private final MembershipLifecycle tenure;
    private final StateChangeNotifier developments;

    /** Null if the log belongs to its users. */
    private final @Nullable StateMachineRunner machines;

    /** Who waits for an {@link Outcome}, by request id. */
    private final Map<Long, Consumer<Outcome>> asked = new TreeMap<>();

    private long requestIds;

    /** Nothing is carried out before, whatever its callers ask for meanwhile. */
    private boolean takesPart;

    private boolean stopped;

    /** Of what is committed by the {@link Ready} that is carried out: see {@link #isAwaitedElsewhere}. */
    private boolean isCommitAwaited = true;

    public RaftNode(NodeResources parts, EntryDispatcher delivery) {
        this.parts = parts;
        this.delivery = delivery;
        this.registry = new MachineRegistry(parts.machines());
        this.loop = parts.loop();
        this.core = new RaftCore(
                parts.coreOptions(),
                parts.group(),
                parts.self(),
                parts.store().recoveredHardState(),
                parts.store().recoveredLog(),
                parts.environment().random());
        this.witness = parts.environment().witness();
        this.observation = new NodeMonitor(this, parts);
        this.writer = new AsyncLogWriter(
                loop,
                parts.writerLoop(),
                parts.store(),
                parts.coreOptions().maxUncommittedBytes() + parts.coreOptions().maxInflightBytes(),
                observation.writeTimes(),
                witness::wrote,
                this::persisted,
                this::send,
                this::storageFailed);
        this.links = new PeerConnections(new PeerWiring(this, parts), processes);
        this.level = new ProtocolLevelManager(this, links, parts.highestLevel());
        this.dialer = new PeerDialer(this, parts, level);
        this.upkeep = new RepairCoordinator(this, parts, observation, dialer, this, this::machines);
        this.applier =
                new Applier(loop, parts.readerLoop(), parts.store(), core::durableIndex, this::applied, upkeep::found);
        this.preference = new LeaderPriorityMonitor(this, links);
        this.stalledLeader = new StalledLeaderMonitor(this);
        this.own = new MemberSession(
                loop, new MemberSessionRoute(this, parts), parts.coreOptions().electionTicks());
        this.requests = new LeaderRequestRouter(this);
        this.membership = new ConfigChangeQueue(this, level, processes, dialer);
        this.silentMembers = new UnresponsiveMemberRemover(
                this, membership, parts.removeSilentMs(), LEARNERS_JOIN_TIMEOUTS * parts.joinTimeoutMs());
        this.tenure = new MembershipLifecycle(this, parts, own, requests, links, level, dialer);
        this.relocation = new AddressUpdater(this, tenure, level, requests);
        this.compaction = new LogCompactor(this, parts, observation, upkeep, this);
        this.machines = parts.machines().isEmpty()
                ? null
                : new StateMachineRunner(this, parts, observation, upkeep, compaction, this::toClient);
        this.appends = new AppendRouter(this, sessions, own, registry, machines);
        this.dispatch = new PacketRouter(
                this,
                links,
                appends,
                new TailServer(this, requests, delivery, parts.group()),
                new RepairRequestHandler(this, parts, upkeep));
        this.board = new StatusPublisher(this, parts.callbackLoop());
        this.snapshots = new SnapshotRouter(this, parts, upkeep, this);
        this.installation = new SnapshotInstaller(this, parts, observation, upkeep, this, applier);
        this.developments = new StateChangeNotifier(this);
        loop.afterTasks(this::flush);
        witness.begins(core, parts.store());
    }

    /** Begins to take part. Called on its loop. */
    public void start() {
        takesPart = true;
        installation.resume();
        if (machines != null) {
            machines.begin();
        }
        applier.advance(core.commitIndex(), List.of());
        scheduleTick();
        developments.notice();
        upkeep.begin();
    }

    /** Founds a cluster of this member alone. */
    public void found() {
        ask(id -> new Event.Found(id, Configuration.of(new Server(self(), advertised()))), outcome -> {
            if (outcome instanceof Outcome.Refused refused) {
                fail(new IllegalStateException("Founding was refused: " + refused.detail()));
            }
        });
    }

    // What happens to it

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
        own.tick();
        requests.tick();
        membership.tick();
        relocation.tick();
        preference.tick();
        level.tick();
        silentMembers.tick();
        snapshots.tick();
        writer.tick();
        if (writer.lackOfRoom() != null) {
            compaction.giveWay();
        }
        observation.tick(writer.underWayNanos(), writer.lackOfRoom());
        stalledLeader.tick(writer.underWayNanos(), writer.sinceNanos());
        tenure.tick();
        board.refresh();
    }

    private void persisted(Event event) {
        if (!stopped) {
            step(event);
            installation.proceed();
            compaction.proceed();
            applier.readOn();
            if (core.durableIndex() > 0) {
                parts.identity().established(configuration().contains(self()));
            }
            delivery.durable(core.durableIndex());
            if (machines != null) {
                machines.durable(core.durableIndex());
            }
        }
    }

    private void applied(List<LogEntry> entries) {
        witness.applies(core, entries);
        for (EntryRun run : Entries.runsOf(entries)) {
            sessions.apply(run);
        }
        observation.measurements().applied(entries);
        board.progressed();
        if (machines == null) {
            checkIsForUsers(entries);
            delivery.applied(entries, core.durableIndex());
            own.applied(entries);
        } else {
            own.applied(entries); // whoever waits for a result says so before there is one
            machines.applied(entries, core.durableIndex());
            delivery.applied(entries, core.durableIndex());
        }
        appends.applied(entries);
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry entry = run.first();
            if (entry.kind() == EntryKind.CONFIG) {
                tenure.applied(entry.index(), Configuration.decode(entry.payload()));
            }
        }
    }

    private void checkIsForUsers(List<LogEntry> entries) {
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry entry = run.first();
            if (entry.machine() != 0) {
                fail(new InvalidDataException("Entry " + entry.index()
                        + " is a command for a machine, and this member was started without machines: register those of the"
                        + " cluster with RaftOptions.machine, and resume it."));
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

    /** Own commands are committed. */
    void claim(List<CommittedCommands> committed) {
        if (machines != null) {
            machines.claim(committed);
        }
    }

    @Override
    public void compacted(long base) {
        step(new Event.Compacted(base));
        installation.compacted(base);
    }

    @Override
    public void fetched(MemberId from, SnapshotPoint point) {
        witness.fetched(core, from);
        installation.fetched(from);
        step(new Event.SnapshotFetched(point));
    }

    @Override
    public void installed(AppliedState state) {
        SnapshotPoint point = state.point();
        witness.installs(core, point);
        sessions.become(state.sessions());
        delivery.installed(point.index());
        if (machines != null) {
            machines.installed(point.index());
        }
        own.installed(sessions);
        tenure.applied(point.configuration().index(), point.configuration().configuration());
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

    /** Another process says that it is this other member. */
    void findOut(MemberId member, long incarnation) {
        if (!stopped) {
            links.findOut(member, incarnation);
        }
    }

    public ProtocolLevelManager level() {
        return level;
    }

    /** Who the other members' processes are. Asked by any thread. */
    public IncarnationRegistry processes() {
        return processes;
    }

    @Override
    public void storageFailed(IOException cause) {
        fail(MemberLoops.storageFailed(cause));
    }

    // What it does

    /** Carries out what the rules ask for, after the events that came together. */
    private void flush() {
        if (takesPart) {
            carryOutAll();
        }
        links.flush();
    }

    private void carryOutAll() {
        if (!stopped) {
            developments.notice(); // a leader may have stepped down with nothing to carry out
        }
        while (!stopped && core.hasReady()) {
            Ready ready = core.ready();
            witness.ready(core, ready);
            carryOut(ready);
        }
        if (core.isToldOfRemoval() && !stopped) {
            tenure.removed();
        }
        if (core.lackingIndex() != 0 && !stopped) {
            parts.identity().lacking();
            fail(
                    new InvalidDataException(
                            "Member " + self() + " has acknowledged entries up to " + core.lackingIndex()
                                    + ", and its log ends at " + core.lastIndex()
                                    + ": its data was restored from an earlier copy, or its disk has lost what it said was durable. It"
                                    + " can't be used again: join as a new member, with an empty directory, in the place of this one."));
        }
    }

    private void carryOut(Ready ready) {
        isCommitAwaited = isAwaitedElsewhere(ready.committed());
        ready.messages().forEach(this::send);
        isCommitAwaited = true;
        links.flush(); // before the disk is asked for: others sync what they get meanwhile
        Ready.Persist persist = ready.persist();
        if (persist != null && persist.restart() != null) {
            installation.begin(persist.restart());
        }
        if (!installation.isUnderWay()) {
            ready.fetches().forEach(snapshots::fetch); // said again as long as it is needed
        }
        writer.submit(ready.persist(), ready.messagesAfterPersist());
        for (Ready.Load load : ready.loads()) {
            load(load);
        }
        for (Outcome outcome : ready.outcomes()) {
            Consumer<Outcome> waiting = asked.remove(outcome.requestId());
            if (waiting != null) {
                waiting.accept(outcome);
            }
        }
        observation.commitTimes().committed(ready.commitIndex());
        applier.advance(ready.commitIndex(), ready.committed());
        board.progressed();
        membership.proceed();
        developments.notice();
    }

    private void send(Message message) {
        if (!stopped) {
            witness.sends(core, message);
            links.send(message, isCommitAwaited);
        }
    }

    /** Whether others may wait to hear that these are committed: not for what this member's own callers have appended. */
    private boolean isAwaitedElsewhere(List<LogEntry> committed) {
        for (EntryRun run : Entries.runsOf(committed)) {
            if (run.first().session() != own.id() || run.first().kind() != EntryKind.DATA) {
                return true;
            }
        }
        return committed.isEmpty();
    }

    @Override
    public void tellCommitted() {
        links.tellCommitted();
    }

    @Override
    public void answer(Connection connection, Packet packet) {
        links.answer(connection, packet);
    }

    private void load(Ready.Load load) {
        int maxBytes = Math.min(load.maxBytes(), MAX_LOAD_BYTES);
        parts.readerLoop().execute(() -> {
            List<LogEntry> entries;
            try {
                entries = parts.store().readOnce(load.fromIndex(), Long.MAX_VALUE, maxBytes);
            } catch (IOException e) {
                upkeep.found(e, () -> load(load));
                return;
            }
            loop.execute(() -> step(new Event.Loaded(load.follower(), load.fromIndex(), entries)));
        });
    }

    /** Everything that the rules hear of comes through here. */
    void step(Event event) {
        witness.steps(core, event);
        core.step(event);
    }

    @Override
    public void ask(LongFunction<Event> request, Consumer<Outcome> answer) {
        long id = nextRequestId();
        asked.put(id, answer);
        step(request.apply(id));
    }

    @Override
    public void servesByLease() {
        witness.servesByLease(core);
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
        observation.commitTimes().appended(before + 1, core.lastIndex());
        return before + 1;
    }

    @Override
    public boolean sendToLeader(Packet packet) {
        MemberId leader = core.leader();
        return leader != null && links.send(leader, packet);
    }

    @Override
    public boolean sendTo(MemberId member, Packet packet) {
        return links.sendEitherWay(member, packet);
    }

    boolean sendToAnybody(int turn, Packet packet) {
        return links.sendToAnybody(turn, packet);
    }

    // How it ends

    @Override
    public void fail(Throwable cause) {
        if (!stopped) {
            observation.failed("The member stops: " + cause.getMessage(), cause);
            stop(cause);
        }
    }

    @Override
    public void stop(@Nullable Throwable cause) {
        if (stopped) {
            return;
        }
        stopped = true;
        tenure.close();
        RaftException reason = cause instanceof RaftException raft ? raft : closedBy(cause);
        own.close(reason);
        requests.close();
        snapshots.close();
        upkeep.close();
        links.close();
        parts.stopped(reason, cause);
    }

    private static ClosedException closedBy(@Nullable Throwable cause) {
        return cause == null
                ? new ClosedException("The member is closed.")
                : new ClosedException("The member has stopped: " + cause.getMessage(), cause);
    }

    // What it knows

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

    /** For what comes over connections. */
    PacketRouter dispatch() {
        return dispatch;
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    /** As of what was applied. */
    public SessionTable sessions() {
        return sessions;
    }

    SnapshotRouter snapshots() {
        return snapshots;
    }

    /** Null if the log belongs to its users. */
    public @Nullable StateMachineRunner machines() {
        return machines;
    }

    /** Read by any thread. */
    Optional<MachinesStatus> machinesStatus() {
        return machines == null ? Optional.empty() : Optional.of(machines.status());
    }

    /** Whether this member leads, and entries wait in vain for its disk and too many others'. */
    boolean isStalled() {
        return stalledLeader.isNeeded();
    }

    /** How it comes into its cluster, and goes. */
    public MembershipLifecycle tenure() {
        return tenure;
    }

    public LogCompactor compaction() {
        return compaction;
    }

    /** Called by any thread. */
    public RepairCoordinator upkeep() {
        return upkeep;
    }

    public MemberSession own() {
        return own;
    }

    public PeerConnections links() {
        return links;
    }

    /** How it is seen from outside. */
    public NodeMonitor observation() {
        return observation;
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

    public StatusPublisher board() {
        return board;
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
        long applied = applier.applied(); // less than the base while a snapshot is being loaded
        return applied >= core.baseIndex() && core.termAt(applied) == core.term();
    }

    @Override
    public long nextRequestId() {
        return ++requestIds;
    }

    Packet.StatusReply statusReply(long requestId) {
        return board.statusReply(requestId);
    }

    @Override
    public Rejections refusals() {
        return refusals;
    }
}
