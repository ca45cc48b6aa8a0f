package dev.pando.runtime;

import dev.pando.ClosedException;
import dev.pando.InvalidDataException;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.RaftException;
import dev.pando.RegisteredMachine;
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
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.transport.Backoff;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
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
 * that stands in classes of their own, which it calls and which call it, all on its loop: {@link Dispatch},
 * {@link Appends}, {@link Requests}, {@link MembershipQueue}, {@link Tenure}, {@link Links}, {@link Applier}, {@link LogWriter}.
 */
final class Node {
    /** So many times as long as joining may take, a learner may get no further before it is removed. */
    private static final long LEARNERS_JOIN_TIMEOUTS = 10;

    /** Of one read for a follower that catches up. Larger pieces hold up appends for longer, where disk or processors are shared. */
    private static final int MAX_LOAD_BYTES = 512 << 10;

    private final NodeParts parts;
    private final Loop loop;
    private final RaftCore core;
    private final Observation observation;
    private final SessionTable sessions = new SessionTable();
    private final LogWriter writer;
    private final Applier applier;
    private final Processes processes = new Processes();
    private final Links links;
    private final Refusals refusals = new Refusals(this);
    private final Relocation relocation;
    private final Preference preference;
    private final StalledLeader stalledLeader;
    private final SilentMembers silentMembers;
    private final ClusterLevel level;
    private final OwnSession own;
    private final Appends appends;
    private final Requests requests;
    private final MembershipQueue membership;
    private final Dispatch dispatch;
    private final Board board;
    private final Witness witness;
    private final SnapshotTraffic snapshots;
    private final Installation installation;
    private final Compaction compaction;
    private final Upkeep upkeep;
    private final Tenure tenure;
    private final Developments developments;

    /** Null if the log belongs to its users. */
    private final @Nullable MachineHost machines;

    /** Who waits for an {@link Outcome}, by request id. */
    private final Map<Long, Consumer<Outcome>> asked = new TreeMap<>();

    private long requestIds;

    /** Nothing is carried out before, whatever its callers ask for meanwhile. */
    private boolean takesPart;

    private boolean stopped;

    /** Of what is committed by the {@link Ready} that is carried out: see {@link #isAwaitedElsewhere}. */
    private boolean isCommitAwaited = true;

    Node(NodeParts parts) {
        this.parts = parts;
        this.loop = parts.loop();
        this.core = new RaftCore(
                parts.coreOptions(),
                parts.group(),
                parts.self(),
                parts.store().recoveredHardState(),
                parts.store().recoveredLog(),
                parts.environment().random());
        this.witness = parts.environment().witness();
        this.observation = new Observation(this, parts);
        this.writer = new LogWriter(
                loop,
                parts.writerLoop(),
                parts.store(),
                parts.coreOptions().maxUncommittedBytes() + parts.coreOptions().maxInflightBytes(),
                observation.writeTimes(),
                witness::wrote,
                this::persisted,
                this::send,
                this::storageFailed);
        this.upkeep = new Upkeep(this, parts);
        this.applier =
                new Applier(loop, parts.readerLoop(), parts.store(), core::durableIndex, this::applied, upkeep::found);
        this.links = new Links(new NodeWiring(this, parts), processes);
        this.relocation = new Relocation(this);
        this.preference = new Preference(this, links);
        this.level = new ClusterLevel(this, links, parts.highestLevel());
        this.stalledLeader = new StalledLeader(this);
        this.silentMembers =
                new SilentMembers(this, parts.removeSilentMs(), LEARNERS_JOIN_TIMEOUTS * parts.joinTimeoutMs());
        this.own = new OwnSession(
                loop, new OwnRoute(this, parts), parts.coreOptions().electionTicks());
        this.appends = new Appends(this);
        this.requests = new Requests(this);
        this.membership = new MembershipQueue(this);
        this.dispatch = new Dispatch(
                this, links, appends, new Tails(this, parts.delivery(), parts.group()), new StoredReads(this, parts));
        this.machines = parts.machines().isEmpty() ? null : new MachineHost(this, parts);
        this.board = new Board(this, parts.delivery().loop());
        this.snapshots = new SnapshotTraffic(this, parts);
        this.installation = new Installation(this, parts, applier);
        this.compaction = new Compaction(this, parts);
        this.tenure = new Tenure(this, parts);
        this.developments = new Developments(this);
        loop.afterTasks(this::flush);
        witness.begins(core, parts.store());
    }

    /** Begins to take part. Called on its loop. */
    void start() {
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
    void found() {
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
            parts.delivery().durable(core.durableIndex());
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
            parts.delivery().applied(entries, core.durableIndex());
            own.applied(entries);
        } else {
            own.applied(entries); // whoever waits for a result says so before there is one
            machines.applied(entries, core.durableIndex());
            parts.delivery().applied(entries, core.durableIndex());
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

    /** Why what is for this machine (0 for none) can't go into the log; null if it can. */
    @Nullable String misdirected(int machine) {
        if (machine == 0) {
            return machines == null
                    ? null
                    : "The log of this cluster belongs to its machines: submit commands to these, and append nothing.";
        }
        boolean isKnown = parts.machines().stream().anyMatch(spec -> spec.type().id() == machine)
                || (machines != null && machine == OperatorMachine.TYPE.id());
        return isKnown
                ? null
                : "The leader has no machine of the number " + machine + ", but these: " + machineNames()
                        + ". All members register the same machines.";
    }

    String machineNames() {
        return MachineHost.names(parts.machines().stream().map(RegisteredMachine::type));
    }

    boolean isRegistered(MachineType<?, ?> type) {
        return parts.machines().stream().anyMatch(spec -> spec.type().equals(type));
    }

    /** Own commands are committed. */
    void claim(List<Claim> committed) {
        if (machines != null) {
            machines.claim(committed);
        }
    }

    /** The stored log now begins after this index. */
    void compacted(long base) {
        step(new Event.Compacted(base));
        installation.compacted(base);
    }

    /** All of a snapshot is here, and right. */
    void fetched(MemberId from, SnapshotPoint point) {
        witness.fetched(core, from);
        installation.fetched(from);
        step(new Event.SnapshotFetched(point));
    }

    /** What a snapshot stands for takes the place of what would have been applied up to its index. */
    void installed(LogState state) {
        SnapshotPoint point = state.point();
        witness.installs(core, point);
        sessions.become(state.sessions());
        parts.delivery().installed(point.index());
        if (machines != null) {
            machines.installed(point.index());
        }
        own.installed(sessions);
        tenure.applied(point.configuration().index(), point.configuration().configuration());
    }

    /** Whether a member is this leader, or may be there: it was not silent for an election timeout under it. */
    boolean mayBeThere(MemberId member) {
        return member.equals(self())
                || core.followers().stream()
                        .anyMatch(follower -> follower.member().equals(member)
                                && follower.silentTicks() < parts.coreOptions().electionTicks());
    }

    /** Something was deleted that the log does not need any more. */
    void roomMade() {
        writer.roomMade();
    }

    /** Another process says that it is this other member. */
    void findOut(MemberId member, long incarnation) {
        if (!stopped) {
            links.findOut(member, incarnation);
        }
    }

    ClusterLevel level() {
        return level;
    }

    /** Who the other members' processes are. Asked by any thread. */
    Processes processes() {
        return processes;
    }

    void storageFailed(IOException cause) {
        fail(Loops.storageFailed(cause));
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

    /** Somebody else is about to hear of the index up to which the log is committed, and will wait for that. */
    void tellCommitted() {
        links.tellCommitted();
    }

    /** Answers a request, over the connection that it came from. */
    void answer(Connection connection, Packet packet) {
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

    /** Puts a request to the rules; the answer comes later, on this loop. */
    void ask(LongFunction<Event> request, Consumer<Outcome> answer) {
        long id = nextRequestId();
        asked.put(id, answer);
        step(request.apply(id));
    }

    /** What a read has to see is about to be told on the strength of this leader's lease alone. */
    void servesByLease() {
        witness.servesByLease(core);
    }

    /** Whether it had better take nothing more: its disk is far behind. */
    boolean isFarBehind() {
        return writer.isFarBehind();
    }

    /** Appends to this leader's log; the index of the first, or 0 if it can't take them now. */
    long propose(Proposal proposal) {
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

    boolean sendToLeader(Packet packet) {
        MemberId leader = core.leader();
        return leader != null && links.send(leader, packet);
    }

    /** To another member, over whichever connection there is. */
    boolean sendTo(MemberId member, Packet packet) {
        return links.sendEitherWay(member, packet);
    }

    boolean sendToAnybody(int turn, Packet packet) {
        return links.sendToAnybody(turn, packet);
    }

    Connection connect(String address, Hello hello, ConnectionHandler handler) {
        return parts.environment().transport().connect(address, hello, Links.on(loop, handler));
    }

    /**
     * What this member says when it connects. Only as a member it insists on its cluster's protocol level: who merely asks to be let in
     * may be sent on by an older one too.
     *
     * @param sender itself; null if it is not known to belong to the cluster, but has to agree with the others on its options
     * @param expected who should be there; null if that does not matter
     */
    Hello hello(@Nullable MemberId sender, @Nullable MemberId expected) {
        return new Hello(
                sender == null ? ProtocolLevel.LOWEST : level.now(),
                level.highest(),
                cluster(),
                sender,
                expected,
                maxEntryBytes(),
                electionTimeoutMs(),
                parts.incarnation());
    }

    /** Asks whether this member is at an address; the answer comes on this loop. */
    void probe(Server server, Consumer<AddressProbe.Answer> then) {
        new AddressProbe(
                loop,
                parts.environment().transport(),
                cluster(),
                server.id(),
                server.address(),
                parts.incarnation(),
                electionTimeoutNanos(),
                then);
    }

    /** Makes the cluster's id this joiner's, durably, then goes on, if there is room; a joiner that has one keeps it. */
    void becomePartOf(ClusterId cluster, Runnable then, Consumer<IOException> withoutRoom) {
        parts.identity().becomePartOf(cluster, then, withoutRoom);
    }

    // How it ends

    void fail(Throwable cause) {
        if (!stopped) {
            observation.failed("The member stops: " + cause.getMessage(), cause);
            stop(cause);
        }
    }

    /** Stops for good: null for a wish of its owner. */
    void stop(@Nullable Throwable cause) {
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

    Loop loop() {
        return loop;
    }

    Appends appends() {
        return appends;
    }

    RaftCore core() {
        return core;
    }

    /** The configuration in effect, perhaps not committed. */
    Configuration configuration() {
        return core.configuration().configuration();
    }

    /** For what comes over connections. */
    Dispatch dispatch() {
        return dispatch;
    }

    boolean isStopped() {
        return stopped;
    }

    /** As of what was applied. */
    SessionTable sessions() {
        return sessions;
    }

    SnapshotTraffic snapshots() {
        return snapshots;
    }

    /** Null if the log belongs to its users. */
    @Nullable MachineHost machines() {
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
    Tenure tenure() {
        return tenure;
    }

    Compaction compaction() {
        return compaction;
    }

    /** Called by any thread. */
    Upkeep upkeep() {
        return upkeep;
    }

    OwnSession own() {
        return own;
    }

    Links links() {
        return links;
    }

    /** How it is seen from outside. */
    Observation observation() {
        return observation;
    }

    /** What it has to say to those who run it. Any thread. */
    MemberLog log() {
        return observation.log();
    }

    Requests requests() {
        return requests;
    }

    MembershipQueue membership() {
        return membership;
    }

    Board board() {
        return board;
    }

    MemberId self() {
        return parts.self();
    }

    /** Asked by any thread. */
    int priority() {
        return parts.priority();
    }

    String advertised() {
        return parts.advertised();
    }

    /** Called by any thread. */
    ClusterId cluster() {
        return parts.identity().cluster();
    }

    long group() {
        return parts.group();
    }

    int maxEntryBytes() {
        return parts.maxEntryBytes();
    }

    int electionTimeoutMs() {
        return parts.coreOptions().electionTicks() * parts.coreOptions().tickMs();
    }

    long electionTimeoutNanos() {
        return electionTimeoutMs() * 1_000_000L;
    }

    int tickMs() {
        return parts.coreOptions().tickMs();
    }

    int electionTicks() {
        return parts.coreOptions().electionTicks();
    }

    Backoff backoff() {
        return parts.backoff();
    }

    boolean leads() {
        return core.role() == Role.LEADER;
    }

    long term() {
        return core.term();
    }

    long commitIndex() {
        return core.commitIndex();
    }

    long appliedIndex() {
        return applier.applied();
    }

    boolean hasAppliedOwnTerm() {
        long applied = applier.applied(); // less than the base while a snapshot is being loaded
        return applied >= core.baseIndex() && core.termAt(applied) == core.term();
    }

    long nextRequestId() {
        return ++requestIds;
    }

    Packet.StatusReply statusReply(long requestId) {
        return board.statusReply(requestId);
    }

    /** Why requests are not carried out, as it is said to whoever asked. */
    Refusals refusals() {
        return refusals;
    }
}
