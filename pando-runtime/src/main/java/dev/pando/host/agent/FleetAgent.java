package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.HostStatus;
import dev.pando.HostedGroup;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.StorageFailedException;
import dev.pando.access.HostCaller;
import dev.pando.client.hosts.HostRequests;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.agent.LocalFleet.Attachment;
import dev.pando.host.fleet.controller.Controller;
import dev.pando.host.fleet.controller.Mandate;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.SingleFlight;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a host's part in its fleet: it creates this package's components, and decides when each runs. The
 * {@linkplain dev.pando.host.agent package description} introduces them, and defines the terms.
 *
 * <p>Two things drive the work: {@link #wake} after a change, and {@link #tick} every election timeout. Both lead to
 * {@link #react}, which brings the host in line with the metadata. A standalone host does neither, and creates and
 * deletes groups without consulting other hosts' metadata.
 *
 * <p>Any thread may call the public methods. The work runs on the fleet's loop, which may block; {@code requests.run}
 * moves a call there.
 *
 * <p>A host is <em>enrolled</em> once the metadata lists it and its replicas. A <em>fenced</em> host keeps its groups
 * stopped, because a data directory may have been copied. A <em>dissolved</em> fleet has frozen its metadata to merge
 * into another. A fleet <em>claims</em> an empty host that it finds at one of its addresses ({@link EmptyHosts}).
 */
public final class FleetAgent implements Hosts {
    /** How long a call waits for the host to be enrolled or to load its metadata, in election timeouts. */
    static final int ENROL_ELECTIONS = 10;

    /** How long joining the metadata group may take, in election timeouts. */
    private static final int JOIN_ELECTIONS = 20;

    private static final long MIN_JOIN_NANOS = 10_000_000_000L;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Async async;
    private final Enrolment enrolment;
    private final HostFencing fencing;
    private final HostAlarm hostAlarm;
    private final CopyDetector copies;
    private final EmptyHosts emptyHosts;
    private final StandaloneRecoveries standaloneRecoveries;
    private final LostPeerDialler lostPeers;
    private final Activations activations = new Activations();
    private final GroupChanges groupChanges;
    private final LocalFleet local;
    private final HostRequests requests;
    private final HostCalls calls;
    private final ReconcileRounds rounds;
    private final Screening screening;
    private final FormerMetadata former;
    private final HostDescriber describer;
    private final FleetServer server;
    private final StartChecks startChecks;

    // The recurring jobs. Each has at most one run in flight.
    private final SingleFlight reviewFence = new SingleFlight(this::reviewFence);
    private final SingleFlight enrol;
    private final SingleFlight lookForOriginal;
    private final SingleFlight reviewAlarm = new SingleFlight(this::reviewAlarm);
    private final SingleFlight refresh = new SingleFlight(this::refresh);
    private final SingleFlight reconcile = new SingleFlight(this::reconcile);
    private final SingleFlight askLeaders = new SingleFlight(() -> activations.releaseIfLeaderRuns(this));

    private final AtomicBoolean isWakeQueued = new AtomicBoolean();

    /** Whether the host has tried to resume each replica since its start. */
    private volatile boolean hasResumed;

    /** Null unless this host leads the metadata group. */
    private @Nullable Controller controller;

    private boolean isTicking;

    public FleetAgent(FleetHost host, FleetHost.Resources resources, EventLoop loop) {
        this.host = host;
        this.resources = resources;
        this.async = new Async(loop);
        this.requests = new HostRequests(resources.mux().channels(Multiplexer.ADMIN), loop);
        this.calls = new HostCalls(host, resources, requests, async);
        this.hostAlarm = new HostAlarm(resources);
        this.fencing = new HostFencing(host, resources, async, hostAlarm);
        DeclarationStore declarations = new DeclarationStore(resources, async, hostAlarm);
        this.standaloneRecoveries = new StandaloneRecoveries(
                host, resources, async, hostAlarm, declarations, calls, this::self, this::state);
        this.copies = new CopyDetector(resources, async, fencing, hostAlarm, declarations, calls, this::self);
        this.lookForOriginal = new SingleFlight(copies::lookForOriginal);
        this.emptyHosts = new EmptyHosts(resources, this, async, this::self);
        this.screening = new Screening(host, resources, this, async, copies, this::state);

        StandaloneScreening standaloneScreening =
                new StandaloneScreening(calls, emptyHosts, standaloneRecoveries, screening);
        this.former = new FormerMetadata(resources.directory().formerMetadata());
        this.enrolment = new Enrolment(
                host,
                resources,
                this,
                async,
                screening,
                emptyHosts,
                fencing,
                hostAlarm,
                declarations,
                this::saveMetadata);
        this.local = new LocalFleet(resources, enrolment, fencing);
        this.lostPeers = new LostPeerDialler(calls, emptyHosts.intervalNanos(), enrolment::hasFleet);
        this.startChecks = new StartChecks(
                resources, enrolment, emptyHosts, standaloneScreening, requests, screening, lookForOriginal);
        this.enrol = new SingleFlight(() -> enrolment.advance().thenRun(this::wake));
        DirectCalls direct = new DirectCalls(host, resources, async, activations);
        this.groupChanges = new GroupChanges(calls, local, emptyHosts, this::wake, enrolment, requests, direct);
        this.rounds = new ReconcileRounds(host, local, enrolment, direct, former);
        this.describer = new HostDescriber(host, resources, local, enrolment, fencing, hostAlarm, declarations);
        this.server = new FleetServer(
                calls,
                local,
                describer,
                enrolment,
                fencing,
                hostAlarm,
                copies,
                standaloneRecoveries,
                standaloneScreening,
                activations,
                groupChanges,
                new ServerJobs());
    }

    public boolean isStandalone() {
        return enrolment.isStandalone();
    }

    /** Returns the options of the metadata group's replica. */
    public RaftOptions metadataOptions() {
        long joinNanos = Math.max(MIN_JOIN_NANOS, JOIN_ELECTIONS * resources.electionNanos());
        return MetadataGroup.options(this::wake)
                .joinTimeout(Duration.ofNanos(joinNanos))
                .maxProtocolLevel(local.highestLevel());
    }

    /**
     * Returns the protocol level up to which a group's replicas can be placed on any connected host. Called by any
     * thread.
     */
    public int levelOfHosts() {
        Attachment current = local.attachment();
        if (current == null) {
            return isStandalone() ? local.highestLevel() : ProtocolLevel.BASELINE;
        }
        return current.replica().briefStatus().members().stream()
                .mapToInt(Status.MemberStatus::protocolLevel)
                .filter(level -> level >= ProtocolLevel.BASELINE) // the level of a disconnected host is unknown
                .reduce(local.highestLevel(), Math::min);
    }

    /** Returns whether the host runs at another address than when it was last in contact with its fleet. */
    public boolean hasMoved() {
        return !enrolment.formerAddress().isEmpty();
    }

    public StartChecks startChecks() {
        return startChecks;
    }

    /** Returns the other hosts that the options name. */
    public List<String> seeds() {
        return enrolment.seeds();
    }

    /** Called once the host has tried to resume each replica. */
    public void onResumed() {
        hasResumed = true;
        startChecks.onResumed();
        async.loop().execute(standaloneRecoveries::announce);
        if (!enrolment.hasFleet()) {
            async.loop().execute(lostPeers::run);
        }
        wake();
    }

    /** Schedules a comparison of a group's replica with the metadata: at once, or within an election timeout. */
    public void check(String group, boolean atOnce) {
        if (enrolment.hasFleet() && !group.equals(GroupNames.METADATA)) {
            rounds.markChanged(group);
        }
        if (atOnce) {
            wake();
        }
    }

    /** Fails if this host is standalone, and another host runs the group with a member at this one's address. */
    public CompletableFuture<Void> checkUnlisted(String group) {
        return groupChanges.checkUnlisted(group);
    }

    /**
     * Creates a group.
     *
     * @param launch starts its first replica with the given cluster id, or with a random one if that is
     *     {@link ClusterId#UNKNOWN}
     */
    public CompletableFuture<LocalMember> start(
            String group, Function<ClusterId, CompletableFuture<LocalMember>> launch) {
        return groupChanges.start(group, launch);
    }

    /**
     * Deletes a group.
     *
     * @param deletion deletes the replica. It receives a function that removes a cluster from the metadata, and calls
     *     that before it deletes the files
     */
    public CompletableFuture<Void> delete(
            String group, Function<Function<ClusterId, CompletableFuture<?>>, CompletableFuture<Void>> deletion) {
        return groupChanges.delete(group, deletion);
    }

    /** Runs the discarding of a replica, and frees the name if that was its owner's last one. */
    public CompletableFuture<Void> discard(String group, Supplier<CompletableFuture<Void>> discarding) {
        return groupChanges.discard(group, discarding);
    }

    /** Completes when callers may use a new replica. The caller completes the future itself if the replica stops. */
    public CompletableFuture<Void> admit(LocalMember member) {
        CompletableFuture<Void> release = new CompletableFuture<>();
        if (enrolment.hasFleet()) {
            async.loop().execute(() -> {
                activations.hold(member, release);
                activations.release(state(), local.lineage());
            });
        } else {
            release.complete(null);
        }
        return release;
    }

    /** Serves a request other than one for replicas or uploads. */
    public <T> CompletableFuture<T> serve(Request<T> request, HostCaller caller) {
        return requests.run(() -> server.serve(request, caller).thenApply(request.responseType()::cast));
    }

    @Override
    public <T> CompletableFuture<T> call(String address, Request<T> request) {
        return calls.call(address, request);
    }

    public Optional<Fleet> describe() {
        return local.describe();
    }

    /** Returns the addresses of the fleet's hosts. */
    public Collection<String> hosts() {
        return local.hosts();
    }

    /** See {@link RecoveryCounts#of}. */
    public HostStatus.RecoveryState recoveryState(List<ReplicaView> replicas) {
        return RecoveryCounts.of(host, fencing, hostAlarm, state(), replicas);
    }

    /** Fails the calls in flight, and ends all work. */
    public void close() {
        async.loop().close();
        requests.close("The host is closed.");
    }

    // ---- on the loop ----

    private HostInfo self() {
        return describer.describe(CallerScope.ADMINISTERS_FLEET);
    }

    private CompletableFuture<?> saveMetadata() {
        return Async.settled(awaitMetadata().thenCompose(MetadataGroup::refresh))
                .thenRun(() -> former.save(state()));
    }

    /** Like {@link LocalFleet#metadata}, but waits some time for a replica that is about to start. */
    private CompletableFuture<MetadataGroup> awaitMetadata() {
        long endNanos = async.loop().nanoTime() + ENROL_ELECTIONS * resources.electionNanos();
        return async.retry(
                () -> {
                    attach();
                    return completedFuture(local.metadata());
                },
                failure -> isLoadingMetadata() && isBefore(endNanos));
    }

    private boolean isLoadingMetadata() {
        return !hasResumed || enrolment.isUndoingRebuild();
    }

    public Metadata state() {
        return local.state();
    }

    private boolean isBefore(long deadlineNanos) {
        return async.loop().nanoTime() - deadlineNanos < 0;
    }

    /** Reacts to a change of the metadata, its leader, or a replica. Called by any thread. */
    private void wake() {
        if (isStandalone()) {
            return;
        }
        boolean isFirst = isWakeQueued.compareAndSet(false, true);
        if (isFirst) {
            async.loop().execute(this::onWake);
        }
    }

    private void onWake() {
        isWakeQueued.set(false);
        refresh.run();
        if (!isTicking && hasResumed) {
            isTicking = true;
            tick();
            claimEmptyHosts();
        }
    }

    private void tick() {
        async.loop().schedule(resources.electionNanos(), this::tick);
        attach();
        boolean hasQuorum = local.group().flatMap(MetadataGroup::controller).isPresent();
        boolean isSucceeded =
                local.lineage().isDissolved() || screening.successor().isPresent();
        boolean isInService =
                hasQuorum && !isSucceeded && local.whyNotEnrolled().isEmpty();
        if (!isInService) {
            enrol.run();
            askLeaders.run();
        } else {
            enrolment.onInService();
        }
        lookForOriginal.run();
        reviewAlarm.run();
        screening.stopRolledBackLeaders();
        react();
        if (controller != null) {
            controller.tick();
        }
    }

    /**
     * Dials disconnected hosts periodically; see {@link EmptyHosts}. The controller's host watches all others, and they
     * watch only that host. Without a controller, each host watches all.
     */
    private void claimEmptyHosts() {
        async.loop().schedule(emptyHosts.intervalNanos(), this::claimEmptyHosts);
        if (!enrolment.hasFleet() || hasMoved() || fencing.fence().isPresent()) {
            return;
        }
        Collection<String> watched = local.group()
                .flatMap(MetadataGroup::controller)
                .filter(address -> !address.equals(resources.address()))
                .<Collection<String>>map(List::of)
                .orElseGet(this::hosts);
        emptyHosts.claim(watched);
    }

    private CompletableFuture<?> reviewFence() {
        return copies.reviewDispute()
                .thenCompose(done -> local.group().map(fencing::followCopyMark).orElseGet(() -> completedFuture(null)));
    }

    private CompletableFuture<?> reviewAlarm() {
        return copies.reviewAlarm(enrolment::meet);
    }

    private CompletableFuture<?> refresh() {
        attach();
        return local.group()
                .map(MetadataGroup::refresh)
                .orElseGet(() -> completedFuture(Metadata.EMPTY))
                .thenRun(this::react);
    }

    /** Updates the attachment after the replica of the metadata group has started, stopped or been replaced. */
    private void attach() {
        ReplicaView replica = host.view(GroupNames.METADATA);
        LocalMember member = replica != null && replica.cluster().equals(enrolment.fleet()) ? replica.member() : null;
        boolean isDetaching =
                local.group().filter(group -> !group.member().equals(member)).isPresent();
        if (isDetaching) {
            former.remember(state());
        }
        if (replica != null && replica.state() == HostedGroup.State.FAILED) {
            saveStateOfFailedReplica();
        }
        if (member == null) {
            local.setAttachment(null);
            controller = null;
        } else if (local.group().filter(group -> group.member().equals(member)).isEmpty()) {
            MetadataGroup group = new MetadataGroup(member, async, resources.electionNanos(), enrolment::whyIsolated);
            local.setAttachment(
                    new Attachment(member, group, new Reconciler(host, resources, group, this, async, screening)));
            controller = null;
            Member.Subscription unused = member.onTerm(term -> wake());
        }
    }

    /**
     * Saves the last known metadata, because the failed replica may never start again. A rebuild after this host's next
     * restart would otherwise forget the groups' names.
     */
    private void saveStateOfFailedReplica() {
        try {
            former.save(state());
        } catch (StorageFailedException e) {
            enrolment.report(e); // the next tick retries
        }
    }

    /** Lets each component act on the current metadata. */
    private void react() {
        screening.onChange();
        reviewFence.run();
        activations.release(state(), local.lineage());
        server.onChange();
        reconcile.run();
        if (controller != null && controller.isValid()) {
            controller.onChange();
        } else {
            controller = newControllerIfLeader();
        }
    }

    private @Nullable Controller newControllerIfLeader() {
        MetadataGroup group = local.group().orElse(null);
        if (group == null) {
            return null;
        }
        Mandate mandate = new Mandate(
                group.member().term().number(),
                group,
                this,
                calls::probe,
                this::self,
                async,
                resources.electionNanos(),
                resources.environment()::random,
                resources.log());
        if (!mandate.isValid()) {
            return null;
        }
        return new Controller(mandate, resources.hostOptions().replaceAfter());
    }

    private CompletableFuture<?> reconcile() {
        Attachment attached = local.attachment();
        if (attached == null || !mayReconcile(attached)) {
            return completedFuture(null);
        }
        return rounds.run(attached);
    }

    private boolean mayReconcile(Attachment attached) {
        boolean isHostReady = hasResumed && fencing.fence().isEmpty() && !groupChanges.hasStandaloneStarts();
        return isHostReady
                && attached.group().controller().isPresent()
                && !local.lineage().isDissolved();
    }

    private final class ServerJobs implements FleetServer.Jobs {
        @Override
        public void wake() {
            FleetAgent.this.wake();
        }

        @Override
        public void enrol() {
            enrol.run();
        }

        @Override
        public void check(String group) {
            FleetAgent.this.check(group, /* atOnce= */ true);
        }

        @Override
        public CompletableFuture<MetadataGroup> awaitMetadata() {
            return FleetAgent.this.awaitMetadata();
        }
    }
}
