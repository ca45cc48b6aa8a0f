package dev.pando.runtime.node;

import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.GroupNames;
import dev.pando.runtime.append.AcceptedCalls;
import dev.pando.runtime.append.AppendRouter;
import dev.pando.runtime.append.EffectSource;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.archive.ArchiveProgress;
import dev.pando.runtime.catalog.ActivationCheck;
import dev.pando.runtime.catalog.CatalogManager;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.catalog.LogUsage;
import dev.pando.runtime.catalog.MachineProgress;
import dev.pando.runtime.catalog.MachineVersions;
import dev.pando.runtime.catalog.MemberRegistrations;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.SeedWriteGate;
import dev.pando.runtime.divergence.DivergenceAlarm;
import dev.pando.runtime.divergence.DivergenceDetector;
import dev.pando.runtime.divergence.OtherVoters;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.health.VoterChecks;
import dev.pando.runtime.leadership.LeaderPriorityMonitor;
import dev.pando.runtime.leadership.StalledLeaderMonitor;
import dev.pando.runtime.leadership.WitnessHandover;
import dev.pando.runtime.log.Applier;
import dev.pando.runtime.log.AsyncLogWriter;
import dev.pando.runtime.log.CatchUpLimiter;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.log.SavedCommitIndex;
import dev.pando.runtime.membership.AddressUpdater;
import dev.pando.runtime.membership.ClusterBootstrap;
import dev.pando.runtime.membership.ConfigChangeQueue;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.membership.UnresponsiveMemberRemover;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.peer.IncarnationRegistry;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.runtime.quiescence.Quiescence;
import dev.pando.runtime.read.SoleVoterReads;
import dev.pando.runtime.recovery.ConflictAlarm;
import dev.pando.runtime.recovery.RecoveryGuard;
import dev.pando.runtime.repair.AlarmRequests;
import dev.pando.runtime.repair.HaltedCompaction;
import dev.pando.runtime.repair.RepairCoordinator;
import dev.pando.runtime.repair.StateRepair;
import dev.pando.runtime.repair.WitnessCompaction;
import dev.pando.runtime.repair.WitnessSource;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.CompactionRequests;
import dev.pando.runtime.snapshot.ExportServer;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.LogRetention;
import dev.pando.runtime.snapshot.PressureCompaction;
import dev.pando.runtime.snapshot.SnapshotInstaller;
import dev.pando.runtime.snapshot.SnapshotRouter;
import dev.pando.runtime.statemachine.SkipHandler;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.runtime.statemachine.TimerScheduler;
import dev.pando.runtime.statemachine.cleanup.RestartCleanup;
import dev.pando.runtime.statemachine.cleanup.SessionCleanup;
import dev.pando.runtime.statemachine.snapshot.SnapshotTurns;
import dev.pando.status.PeerReport;
import dev.pando.storage.store.LogStore;
import dev.pando.transport.Packet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates a node's components and connects each to its collaborators. Components outside this package never see this
 * class; the public fields are for the {@code local} and {@code bootstrap} packages. Each component states which
 * threads may use it.
 *
 * <p>A component that calls one of a higher layer, or one that is created later, declares an interface for those calls.
 * {@link SessionWiring}, {@link PeerWiring} and {@link CommitPipeline} implement the interfaces on the path of an
 * append. A component that needs ticks or must be stopped also has an entry in {@link ComponentCycle}.
 */
public final class NodeComponents {
    /** A learner is removed after it makes no progress for this many join timeouts. */
    private static final long LEARNERS_JOIN_TIMEOUTS = 10;

    public final SoleVoterReads soleVoterReads = new SoleVoterReads();
    public final SessionTable sessions = new SessionTable();
    public final SqlRouter sql = new SqlRouter();
    public final MachineRegistry registry;
    public final NodeMonitor monitor;
    public final EntryDispatcher dispatcher;
    public final RepairCoordinator repairCoordinator;
    public final MemberSession memberSession;
    public final AcceptedCalls acceptedCalls;
    public final LeaderRequestRouter requests;
    public final MembershipLifecycle lifecycle;
    public final ClusterBootstrap bootstrap;
    public final LogCompactor compactor;
    public final CompactionRequests compactions;
    public final StatusPublisher statusPublisher;
    public final SavedCommitIndex savedCommitIndex;

    /** Null if no state machines are registered, and the application uses the log directly. */
    public final @Nullable StateMachineRunner machines;

    public final SkipHandler skips;

    /** Null unless the member is a host's replica. */
    public final @Nullable Quiescence quiescence;

    /** Null unless the member has an archive. */
    public final @Nullable ArchiveProgress archive;

    /** Null if the member is a host's replica. */
    final @Nullable RecoveryGuard recoveryGuard;

    final ConflictAlarm conflictAlarm;

    final LogUsage usage;
    final SeedWriteGate seedGate;
    final MemberRegistrations registrations;
    final MachineVersions versions;
    final ActivationCheck activation;
    final CatalogManager catalog;
    final @Nullable TimerScheduler timers;
    final @Nullable RestartCleanup restartCleanup;
    final SessionCleanup sessionCleanup;
    final CallWindDown windDown;
    public final ClosingSnapshot closingSnapshot;
    final @Nullable DivergenceDetector divergence;
    final IncarnationRegistry incarnations = new IncarnationRegistry();
    final AsyncLogWriter writer;
    final Applier applier;
    final CatchUpLimiter catchUps;
    final ReplicaMemory memory;
    final PeerConnections peers;
    final PeerDialer dialer;
    public final ProtocolLevelManager level;
    public final CommandValidator validator;
    final LeaderPriorityMonitor priorityMonitor;
    final StalledLeaderMonitor stalledLeader;
    final ConfigChangeQueue configChanges;
    final UnresponsiveMemberRemover unresponsiveMembers;
    final AddressUpdater addressUpdater;
    final AppendRouter appends;
    final SnapshotRouter snapshots;
    final SnapshotInstaller installer;
    final @Nullable SnapshotTurns snapshotTurns;
    final ExportServer exports;
    final LogRetention retention;
    final @Nullable PressureCompaction pressure;
    final StatusPoller poller;
    final ClusterHealth health;
    final VoterChecks voterChecks;
    final HaltedCompaction haltedCompaction;
    final WitnessSource witnessSource;
    final @Nullable WitnessCompaction witnessCompaction;
    final @Nullable WitnessHandover witnessHandover;
    final ReadinessCheck readiness;
    final OtherVoters otherVoters;
    final @Nullable StateRepair stateRepair;
    final DivergenceAlarm alarm;
    final AlarmRequests alarmRequests;
    final PacketRouter packetRouter;
    final StateChangeNotifier stateChanges;

    NodeComponents(RaftNode node, NodeResources resources, SavedCommitIndex savedCommitIndex) {
        this.savedCommitIndex = savedCommitIndex;
        NodeConfig config = resources.config();
        MemberLoops loops = resources.loops();
        LogStore store = resources.store();
        CommitPipeline pipeline = new CommitPipeline(node, resources, this);
        SessionWiring sessionWiring = new SessionWiring(resources.environment(), this);
        PeerWiring peerWiring = new PeerWiring(node, resources, this);

        registry = new MachineRegistry(config.options().machines());
        usage = new LogUsage(store.snapshots(), this::machineProgress);
        seedGate = new SeedWriteGate(node, resources.identity(), store.recoveredLog());
        registrations = new MemberRegistrations(node, registry);
        monitor = new NodeMonitor(node, resources);
        dispatcher = new EntryDispatcher(
                loops.callbacks, store, node.budgets().caches(), loops::readFailed, loops::callbackFailed);
        catchUps = new CatchUpLimiter(node, node.core()::followers, node::load);
        writer = new AsyncLogWriter(
                loops.node,
                loops.writer,
                store,
                resources.environment().deferredSync(),
                config.core().maxUncommittedBytes() + config.core().maxInflightBytes(),
                monitor.writeTimes(),
                pipeline);
        peers = new PeerConnections(node, incarnations, resources.hints(), peerWiring, peerWiring);
        poller = new StatusPoller(node, peers);
        health = new ClusterHealth(node, poller, this::machines, writer, resources.diskBudget());
        alarm = new DivergenceAlarm(node, resources.identity(), poller);
        otherVoters = new OtherVoters(node, poller);
        activation =
                new ActivationCheck(node, usage, health, alarm::isRaised, member -> isReplaying(member, node.self()));
        versions = new MachineVersions(node, registry, registrations, activation, peers);
        catalog = new CatalogManager(
                node, registry, registrations, versions, usage, seedGate, monitor, this::agreeOnFiles);
        voterChecks = new VoterChecks(node, health, alarm::isOutvoted);
        level = new ProtocolLevelManager(node, peers, config.highestLevel(), catalog);
        validator = new CommandValidator(
                node, registry, registrations, usage, health, level, catalog, versions, loops.codecCalls);
        dialer = new PeerDialer(node, resources, level);
        conflictAlarm = new ConflictAlarm(node, resources, () -> pushReport(node));
        recoveryGuard = resources.environment().groupName() == null
                ? new RecoveryGuard(node, resources, dialer, peers, conflictAlarm)
                : null;
        repairCoordinator = new RepairCoordinator(node, resources, monitor, dialer, pipeline, this::machines);
        applier = new Applier(loops.node, loops.reader, store, node.core()::durableIndex, pipeline, repairCoordinator);
        priorityMonitor = new LeaderPriorityMonitor(node, peers, health, catalog::lacksUsedMachine);
        stalledLeader = new StalledLeaderMonitor(node);
        memberSession = new MemberSession(
                loops.node,
                loops::executeBeforeWrite,
                loops.callbacks,
                config.electionTicks(),
                MemberSession.Precheck.of(validator, node.entryLimit()),
                sessionWiring);
        requests = new LeaderRequestRouter(node, this);
        boolean isFleetMetadata =
                GroupNames.METADATA.equals(resources.environment().groupName());
        configChanges = new ConfigChangeQueue(node, level, incarnations, dialer, catalog, voterChecks, isFleetMetadata);
        bootstrap = new ClusterBootstrap(node, registry, configChanges);
        unresponsiveMembers = new UnresponsiveMemberRemover(
                node, configChanges, config.removeUnresponsiveMs(), LEARNERS_JOIN_TIMEOUTS * config.joinTimeoutMs());
        acceptedCalls = new AcceptedCalls(loops.callbacks);
        windDown = new CallWindDown(node, memberSession, acceptedCalls, sessions, writer, new WindDownOwner());
        lifecycle = new MembershipLifecycle(
                node, resources, memberSession, windDown, requests, peers, level, dialer, seedGate, health);
        addressUpdater = new AddressUpdater(node, lifecycle, level, requests);
        compactor = new LogCompactor(node, resources, monitor, repairCoordinator, pipeline, peers, alarm::isDisputed);
        haltedCompaction = new HaltedCompaction(node, resources, dialer, health, compactor);
        snapshotTurns = SnapshotTurns.areNeeded(config.options())
                ? new SnapshotTurns(node, poller, health, this::pushReportTo)
                : null;
        machines = config.options().machines().isEmpty()
                ? null
                : new StateMachineRunner(
                        node,
                        resources,
                        monitor,
                        repairCoordinator,
                        compactor,
                        requests,
                        this::copySnapshot,
                        snapshotTurns,
                        sessionWiring);
        if (machines != null) {
            incarnations.onConnected(machines.halts().runObserver(loops.machines));
        }
        memory = new ReplicaMemory(node.core(), writer, dispatcher, memberSession, monitor, machines, node.budgets());
        retention = new LogRetention(node, resources, compactor, repairCoordinator);
        witnessHandover = config.isWitness() ? new WitnessHandover(node, peers, health) : null;
        witnessCompaction = config.isWitness()
                ? new WitnessCompaction(node, resources, dialer, poller, compactor, this::fetchSnapshot)
                : null;
        PressureCompaction.Machines snapshotter = config.isWitness() ? witnessCompaction : machines;
        pressure = snapshotter == null ? null : new PressureCompaction(node, resources, compactor, snapshotter);
        compactions = new CompactionRequests(node, resources, compactor, retention, snapshotter);
        EffectSource effects = machines == null ? null : machines.evaluator();
        appends = new AppendRouter(
                node, sessions, memberSession, validator, seedGate, peers, machines, effects, this::syncNanos);
        timers = machines == null
                ? null
                : new TimerScheduler(node, machines.inspector(), validator, appends::evaluationDueMs);
        restartCleanup = machines == null ? null : new RestartCleanup(node, sessions, memberSession, machines.reader());
        sessionCleanup = new SessionCleanup(node, sessions, machines);
        divergence = machines == null
                ? null
                : new DivergenceDetector(
                        node,
                        resources,
                        peers,
                        monitor,
                        machines.divergences(),
                        alarm,
                        otherVoters,
                        this::hasCaughtUpOnce);
        readiness =
                new ReadinessCheck(node, lifecycle, health, writer, peers, poller, otherVoters, machines, divergence);
        closingSnapshot = new ClosingSnapshot(
                node, machines, lifecycle, requests, alarm, member -> isUnconfirmed(member, node.self()));
        stateRepair = machines == null ? null : new StateRepair(node, poller, machines, alarm);
        alarmRequests = new AlarmRequests(
                node, peers, poller, health, requests, alarm, conflictAlarm, machines, () -> pushReport(node));
        witnessSource = new WitnessSource(node, resources, health, machines, alarm);
        skips = new SkipHandler(node, machines, requests, memberSession);

        quiescence = resources.environment().quiesces()
                ? new Quiescence(
                        node,
                        new QuiescingNode(node, this, resources.environment().observer()))
                : null;
        statusPublisher = new StatusPublisher(node, this, loops.notifier, resources.access());
        snapshots = new SnapshotRouter(node, resources, repairCoordinator, pipeline, peers);
        installer = new SnapshotInstaller(node, resources, monitor, repairCoordinator, pipeline, applier);
        BackupSnapshot backupSnapshot = new BackupSnapshot(node, machines, () -> isUnconfirmed() || alarm.isDisputed());
        exports = new ExportServer(
                node, resources, repairCoordinator, dispatcher, compactor.backups(), backupSnapshot::take);
        archive = ArchiveProgress.isNeeded(config.options())
                ? new ArchiveProgress(node, resources, monitor, poller, exports, compactor.backups(), new StateDoubts())
                : null;
        packetRouter = new PacketRouter(node, resources, this);
        stateChanges = new StateChangeNotifier(node, this, resources.environment());
    }

    // Late binding, for components that are created before the one that they call.

    private @Nullable StateMachineRunner machines() {
        return machines;
    }

    private @Nullable MachineProgress machineProgress() {
        return machines == null ? null : machines.inspector();
    }

    /** Returns whether a member's results since its restart are still unconfirmed. */
    private boolean isReplaying(MemberId member, MemberId self) {
        if (member.equals(self)) {
            return isReplaying();
        }
        return PeerReport.valueIn(poller.of(member), PeerReport.REPLAYING);
    }

    /** See {@link DivergenceDetector#isReplaying}. Called by any thread. */
    boolean isReplaying() {
        return divergence != null && divergence.isReplaying();
    }

    /** Like {@link #isReplaying(MemberId, MemberId)}, but also covers this member's join. */
    private boolean isUnconfirmed(MemberId member, MemberId self) {
        return member.equals(self) ? isUnconfirmed() : isReplaying(member, self);
    }

    private boolean isUnconfirmed() {
        return divergence != null && divergence.isUnconfirmed();
    }

    private boolean hasCaughtUpOnce() {
        return readiness.hasCaughtUpOnce();
    }

    private void pushReport(NodeContext node) {
        Packet status = statusPublisher.statusReply(StatusPoller.PING_ID);
        node.configuration().servers().forEach(server -> peers.sendInbound(server.id(), status));
    }

    private void pushReportTo(MemberId member) {
        peers.sendInbound(member, statusPublisher.statusReply(StatusPoller.PING_ID));
    }

    private void copySnapshot(long minIndex) {
        StateMachineRunner runner = Objects.requireNonNull(machines);
        if (runner.isSnapshotWrong()) {
            snapshots.endServedTransfers(); // they would continue with the wrong snapshot after the repair
        }
        if (Objects.requireNonNull(stateRepair).mayCopy()) {
            haltedCompaction.copy(minIndex, runner);
        }
    }

    private boolean agreeOnFiles(int machine) {
        return machines == null || machines.initialFiles().agreeOn(machine, poller::of);
    }

    /** Fetches a snapshot that replaces the log. The caller repeats the request for as long as it needs one. */
    void fetchSnapshot(Ready.Fetch request) {
        if (!installer.isPending()) {
            snapshots.fetch(request);
        }
    }

    /** Followers with faster disks can commit an entry before the leader's own write ends. */
    private long syncNanos() {
        return Math.min(writer.latestWriteNanos(), monitor.commitTimes().latestNanos());
    }

    private final class StateDoubts implements ArchiveProgress.Doubts {
        @Override
        public boolean areRaised() {
            boolean isReplacing =
                    machines != null && (machines.isSnapshotWrong() || machines.neededSnapshotIndex() > 0);
            return alarm.isRaised() || isReplacing;
        }

        @Override
        public boolean hasProcessed(long index) {
            return machines == null || machines.appliedIndex() >= index;
        }
    }

    private final class WindDownOwner implements CallWindDown.Owner {
        @Override
        public @Nullable StateMachineRunner machines() {
            return machines;
        }

        @Override
        public boolean isChangingLeader() {
            return statusPublisher.isChangingLeader();
        }

        @Override
        public boolean isClosing() {
            return lifecycle.isClosing();
        }

        @Override
        public CompletableFuture<?> cleanUpAfter(long session) {
            return sessionCleanup.submitFor(session);
        }
    }
}
