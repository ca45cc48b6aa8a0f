package dev.pando.host.agent;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.HostedGroup;
import dev.pando.JoinException;
import dev.pando.NoLeaderException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.StartException;
import dev.pando.StorageFailedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.Failures;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.bootstrap.Discovered;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.bootstrap.PeerDiscovery;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.FleetMembership;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.HostFence;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which fleet a host belongs to, and keeps its replica of that fleet's metadata group running. In this class,
 * "the replica" always means that one. The {@linkplain dev.pando.host.agent package description} defines the other
 * terms. Runs on the fleet's loop.
 *
 * <p>{@link FleetAgent} calls {@link #advance} every election timeout while the host is not in service:
 *
 * <ul>
 *   <li>A host without a fleet asks the hosts that its options name. It enters their fleet, or forms one with them.
 *       If it is empty, it enters only the {@link IntendedFleet}.
 *   <li>A host with a fleet {@linkplain #meet meets} the other hosts, and follows them if the fleet was rebuilt or
 *       merged. It starts the replica if that is missing, and repairs it if it has failed.
 * </ul>
 *
 * <p>A host is <em>in service</em> while the metadata lists it and its replicas, and it is in contact with a quorum. A
 * fleet <em>succeeds</em> one that it was rebuilt from or has absorbed; the absorbed one is <em>dissolved</em>. A
 * <em>copy</em> is a host that runs on a copy of another's data directory, and {@link CopyDetector} <em>fences</em> it,
 * which stops its replicas. <em>Purging</em> deletes a replica at once.
 */
final class Enrolment {
    /** The time between two attempts to repair the replica, in election timeouts. */
    private static final int RETRY_ELECTIONS = 10;

    /** After this many steps, a {@linkplain #isForgotten forgotten} replica is deleted, and the host joins again. */
    private static final int MAX_FORGOTTEN_STEPS = 10;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Hosts hosts;
    private final Async async;
    private final Screening screening;
    private final EmptyHosts emptyHosts;
    private final HostFencing fencing;
    private final HostAlarm hostAlarm;
    private final DeclarationStore declarations;
    private final RemoteQuorum remoteQuorum;
    private final FleetBootstrap bootstrap;
    private final IntendedFleet intended;
    final FleetPolicyCheck policyCheck;

    /** Saves the {@link FormerMetadata}. It must succeed before the host gives up its replica. */
    private final Supplier<CompletableFuture<?>> saveMetadata;

    /** The other peers, or the hosts to join. */
    private final List<String> seeds;

    /** The peers' decision on which of them forms the fleet; null unless that is in flight. */
    private @Nullable CompletableFuture<Discovered> discovery;

    private boolean isLaunching;

    /** Whether the replica was resumed after a failure, and has not enrolled the host since. */
    private boolean hasRetriedReplica;

    private long nextRepairNanos;

    /** For how many steps in a row the replica has been {@linkplain #isForgotten forgotten}. */
    private int forgottenSteps;

    /** The latest obstacle to entering the fleet, or null if there was none. Read by any thread. */
    private volatile @Nullable String obstacle;

    Enrolment(
            FleetHost host,
            FleetHost.Resources resources,
            Hosts hosts,
            Async async,
            Screening screening,
            EmptyHosts emptyHosts,
            HostFencing fencing,
            HostAlarm hostAlarm,
            DeclarationStore declarations,
            Supplier<CompletableFuture<?>> saveMetadata) {
        this.saveMetadata = saveMetadata;
        this.screening = screening;
        this.emptyHosts = emptyHosts;
        this.fencing = fencing;
        this.hostAlarm = hostAlarm;
        this.declarations = declarations;
        this.host = host;
        this.resources = resources;
        this.hosts = hosts;
        this.async = async;
        this.remoteQuorum = new RemoteQuorum(resources);
        this.bootstrap = new FleetBootstrap(host, resources, async, this);
        this.intended = new IntendedFleet(host, resources, hosts, async, this);
        this.policyCheck = new FleetPolicyCheck(host, resources, hosts, async, this);
        this.nextRepairNanos = async.loop().nanoTime();
        this.seeds = Stream.concat(
                        resources.options().peers().stream(), resources.hostOptions().joinAddresses().stream())
                .filter(seed -> !seed.equalsIgnoreCase(resources.address()))
                .toList();
    }

    /** Returns the host's fleet, or {@link ClusterId#UNKNOWN}. Called by any thread. */
    ClusterId fleet() {
        return resources.directory().fleet().id();
    }

    /** Returns whether the host has no fleet, and is not looking for one. Called by any thread. */
    boolean isStandalone() {
        return !hasFleet() && seeds.isEmpty() && !hasPeers();
    }

    boolean hasFleet() {
        return !fleet().equals(ClusterId.UNKNOWN);
    }

    private boolean hasPeers() {
        return !resources.options().peers().isEmpty();
    }

    /** Returns why no replica of the metadata group is running. */
    String problem() {
        String latest = obstacle;
        if (latest == null) {
            return HostInfo.ENTERING;
        }
        return isUnknown() ? whyIsolated() + " " + latest : latest;
    }

    /** Returns whether the metadata group has a quorum elsewhere, and does not list this host. Called by any thread. */
    boolean isUnknown() {
        return remoteQuorum.isUnknown();
    }

    /** Returns why this host's replica of the metadata group is not in contact with a quorum. Called by any thread. */
    String whyIsolated() {
        return remoteQuorum.whyIsolated();
    }

    /** Called while the host is enrolled and in contact with a quorum. */
    void onInService() {
        forgottenSteps = 0;
        hasRetriedReplica = false;
        remoteQuorum.forget();
        declarations.onInService();
    }

    List<String> seeds() {
        return seeds;
    }

    /** Returns the fleet's hosts as recorded in the data directory. */
    List<String> contacts() {
        return resources.directory().fleet().contacts();
    }

    /** Returns the host's address when it was last in contact with its fleet, if that differs. Called by any thread. */
    String formerAddress() {
        String saved = resources.directory().fleet().address();
        return saved.equals(resources.address()) ? "" : saved;
    }

    /** Returns the addresses at which other hosts may know of this host's fleet, or of its successor. */
    List<String> otherHosts() {
        Stream<String> disputing = fencing.fence().map(HostFence::otherHost).stream();
        Stream<String> current = Stream.concat(remoteQuorum.addresses(), screening.successor().stream());
        Stream<String> recorded = Stream.concat(contacts().stream(), metadataMembers());
        return Stream.of(seeds.stream(), recorded, Stream.of(formerAddress()), disputing, current)
                .flatMap(addresses -> addresses)
                .filter(address -> !address.isEmpty() && !address.equals(resources.address()))
                .distinct()
                .toList();
    }

    /** Returns the addresses of the replica's peers. A new host is among them before it is among the contacts. */
    private Stream<String> metadataMembers() {
        return Optional.ofNullable(host.view(GroupNames.METADATA)).map(replica -> replica.member()).stream()
                .flatMap(member -> GroupRecord.membersOf(member.roster()).stream())
                .map(entry -> entry.server().address())
                .filter(address -> !UnknownAddress.is(address));
    }

    /** Takes one step towards a replica that is in contact with its fleet. */
    CompletableFuture<?> advance() {
        ReplicaView replica = host.view(GroupNames.METADATA);
        if (bootstrap.isRunning() || fencing.stopsMetadata()) {
            return completedFuture(null);
        }
        if (replica != null && isOfOtherFleet(replica)) {
            return purgeAndAdvance(replica);
        }
        if (replica == null) {
            bootstrap.undoInterruptedRebuild();
        }
        forgottenSteps = isForgotten(replica) ? forgottenSteps + 1 : 0;
        if (replica != null && forgottenSteps > MAX_FORGOTTEN_STEPS) {
            return saveMetadata.get().thenCompose(saved -> async.onLoop(host.purge(replica)));
        }
        List<String> others = otherHosts();
        if (hasFleet()) {
            return Async.forAll(others, this::visit).thenRun(() -> launch(List.of()));
        }
        if (isStandalone()) {
            return completedFuture(null);
        }
        return Census.take(hosts, others, other -> !other.hasFleet())
                .thenCompose(census -> policyCheck.checkSeeds(census).thenApply(passed -> census))
                .thenCompose(this::enterOrFormFleet)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        onFailureToEnter(failure);
                    }
                });
    }

    private void onFailureToEnter(Throwable failure) {
        stopDiscovery();
        RuntimeException cause = Failures.unchecked(failure);
        // FleetPolicyCheck and IntendedFleet stop the host with these.
        boolean isStopping = cause instanceof JoinException || cause instanceof StartException;
        if (!isStopping) {
            report(failure);
        }
    }

    private boolean isOfOtherFleet(ReplicaView replica) {
        boolean mayBeOwn =
                replica.cluster().equals(fleet()) || replica.cluster().equals(ClusterId.UNKNOWN);
        return !hasFleet() || !mayBeOwn;
    }

    private CompletableFuture<Void> purgeAndAdvance(ReplicaView replica) {
        return async.onLoop(host.purge(replica)).thenCompose(purged -> {
            if (host.view(GroupNames.METADATA) != null) {
                return completedFuture(null);
            }
            return Async.settled(advance());
        });
    }

    /** Meets the host at an address, if it responds. */
    private CompletableFuture<Void> visit(String address) {
        return Async.settled(hosts.call(address, new Request.Describe())
                .whenComplete((other, failure) -> remoteQuorum.note(address, other))
                .thenCompose(this::meet));
    }

    /**
     * Returns whether the replica has no leader although this host can reach the leader's host. That happens if the
     * metadata group's disks went back to before the replica joined: the leader then never contacts it.
     */
    private boolean isForgotten(@Nullable ReplicaView replica) {
        LocalMember member = replica == null ? null : replica.member();
        boolean reachesLeader = remoteQuorum.reachesLeader();
        // A read replica never campaigns, so it remembers a leader that it has lost.
        boolean isIsolated = member != null
                && (member.term().leader().isEmpty() || member.readiness().state() == Readiness.State.NO_QUORUM);
        return isIsolated && reachesLeader;
    }

    /**
     * Acts on another host's description. First stops the replicas that its metadata shows to be outdated, and then
     * {@linkplain #follow follows} it if it can be trusted. Returns whether both hosts now share a fleet.
     */
    CompletableFuture<Boolean> meet(HostInfo other) {
        return intended.mayEnter(other).thenCompose(mayEnter -> {
            if (!mayEnter) {
                return completedFuture(false);
            }
            return screenAndFollow(other);
        });
    }

    private CompletableFuture<Boolean> screenAndFollow(HostInfo other) {
        remoteQuorum.note(other.address(), other); // an inviting host may be one that this host has never heard of
        ClusterId before = fleet();
        CompletableFuture<Boolean> checked = screening.meet(other).thenCompose(mayFollow -> {
            if (!mayFollow) {
                return completedFuture(false);
            }
            return policyCheck.checkMeeting(other).thenApply(passed -> true);
        });
        CompletableFuture<Boolean> prepared = checked.thenCompose(mayFollow -> {
            boolean leavesFleet = mayFollow && hasFleet() && other.succeeds(fleet());
            if (leavesFleet) {
                return saveMetadata.get().thenApply(saved -> true);
            }
            return completedFuture(mayFollow);
        });
        return prepared.thenApply(mayFollow -> {
            if (!mayFollow || !before.equals(fleet())) {
                return false;
            }
            return follow(other);
        });
    }

    /** Enters another host's fleet, if this host has none or one that was succeeded. Returns whether both now share it. */
    private boolean follow(HostInfo other) {
        if (bootstrap.isRunning() || !canBeFollowed(other)) {
            return false;
        }
        List<String> via = Stream.concat(Stream.of(other.address()), other.neighbours().stream())
                .filter(address -> !address.equals(resources.address()))
                .distinct()
                .toList();
        if (!hasFleet() || other.succeeds(fleet())) {
            stopDiscovery();
            save(other.fleet(), via);
            fencing.onFleetChanged();
            obstacle = null;
            resources.log().info("This host enters fleet {} through {}.", other.fleet(), other.address());
        }
        if (other.fleet().equals(fleet()) && other.hasQuorum()) {
            launch(List.of(other.address()));
        }
        return other.fleet().equals(fleet());
    }

    private boolean canBeFollowed(HostInfo other) {
        boolean hasLiveFleet = other.hasFleet() && !other.lineage().isDissolved();
        return hasLiveFleet && !other.details().isCopy() && !isCloneOf(other);
    }

    private boolean isCloneOf(HostInfo other) {
        ClusterId original = declarations.current().clonedFrom();
        return other.hasFleet() && !hasFleet() && (other.fleet().equals(original) || other.succeeds(original));
    }

    /**
     * Joins the metadata group if the replica is missing, and repairs the replica if it is down.
     *
     * @param via a host that is in contact with a quorum, if one is known
     */
    private void launch(List<String> via) {
        ReplicaView replica = host.view(GroupNames.METADATA);
        if (isLaunching || bootstrap.isRunning() || !isLaunchDue(replica, via)) {
            return;
        }
        if (hostAlarm.hasCause(HostConflict.Cause.MOVED) && replica != null && !via.isEmpty()) {
            return; // the peers may work with this host's twin, whose member must not be replaced
        }
        if (replica != null && !formerAddress().isEmpty() && !declarations.givesUpFleet()) {
            // This may be a copy of another host's directory, which must not take the place of the original.
            obstacle = replica.problem();
            if (replica.state() == HostedGroup.State.FAILED
                    && !via.isEmpty()
                    && fencing.fence().isEmpty()) {
                fencing.fenceAsCopyOf(formerAddress());
            }
            return;
        }
        isLaunching = true;
        nextRepairNanos = async.loop().nanoTime() + RETRY_ELECTIONS * resources.electionNanos();
        CompletableFuture<Void> launched;
        if (replica == null) {
            launched = run(Operation.JOIN_AS_READ_REPLICA, fleet(), via);
        } else {
            launched = repair(via);
        }
        launched.whenComplete((done, failure) -> {
            isLaunching = false;
            if (failure != null) {
                report(failure);
            }
        });
    }

    private boolean isLaunchDue(@Nullable ReplicaView replica, List<String> via) {
        if (replica == null) {
            return !via.isEmpty();
        }
        boolean isDown = replica.member() == null && replica.state() != HostedGroup.State.STARTING;
        return isDown && async.loop().nanoTime() - nextRepairNanos >= 0;
    }

    /**
     * Resumes the replica, and replaces it if that fails. A replica that resumes and then fails again is replaced too:
     * it conflicts with the leader's log, which may have gone back in time.
     */
    private CompletableFuture<Void> repair(List<String> via) {
        if (hasRetriedReplica && !via.isEmpty()) {
            hasRetriedReplica = false;
            return replace(via);
        }
        hasRetriedReplica = true;
        return run(Operation.RESUME, fleet(), via).exceptionallyCompose(failure -> {
            if (via.isEmpty()) {
                return failedFuture(failure);
            }
            return replace(via);
        });
    }

    private CompletableFuture<Void> replace(List<String> via) {
        return saveMetadata.get().thenCompose(saved -> run(Operation.REPLACE, fleet(), via));
    }

    private CompletableFuture<?> enterOrFormFleet(Census census) {
        if (hasFleet()) {
            return completedFuture(null);
        }
        for (HostInfo other : census.found()) {
            if (isCloneOf(other)) {
                throw new NoLeaderException("This host is a clone, and does not enter the original fleet of host "
                        + other.address() + ". Restart it without that fleet's addresses.");
            }
            if (!intended.mayEnter(other, census)) {
                continue;
            }
            boolean hasEntered = follow(other);
            if (hasEntered) {
                return completedFuture(null);
            }
        }
        if (!hasPeers()) {
            return formFleet(census);
        }
        return claimants().thenCompose(claimants -> yieldOrFormFleet(claimants, census));
    }

    /** Returns the connected hosts whose fleets list this host's address, provided that this host is empty. */
    private CompletableFuture<List<HostInfo>> claimants() {
        if (!intended.isNeeded()) {
            return completedFuture(List.of());
        }
        return emptyHosts
                .claimants()
                .thenApply(found -> found.stream()
                        .filter(this::canBeFollowed)
                        .filter(other -> !other.details().origin().isCopy())
                        .toList());
    }

    /** A fleet that lists this host's address takes precedence over a new one, even if it has no controller. */
    private CompletableFuture<?> yieldOrFormFleet(List<HostInfo> claimants, Census census) {
        if (hasFleet() || bootstrap.isRunning()) {
            return completedFuture(null);
        }
        for (HostInfo claimant : claimants) {
            if (intended.mayEnter(claimant, census)) {
                return screenAndFollow(claimant);
            }
        }
        Stream<HostInfo> foundThroughPeers = census.found().stream().filter(this::canBeFollowed);
        List<HostInfo> running =
                Stream.concat(claimants.stream(), foundThroughPeers).toList();
        intended.checkNoOtherFleet(running, census);
        return formFleet(census);
    }

    private CompletableFuture<?> formFleet(Census census) {
        census.requireCompatible();
        // All peers must respond. Of the hosts to join, one is enough.
        if (!census.failures().isEmpty() && (hasPeers() || census.found().isEmpty())) {
            throw new NoLeaderException(String.join(" ", census.failures().values()));
        }
        if (!hasPeers()) {
            return census.bootstrap(ClusterId.UNKNOWN);
        }
        if (discovery == null) {
            startDiscovery();
        }
        return completedFuture(null);
    }

    private void startDiscovery() {
        obstacle = "The host waits for its peers to form a fleet. All of them need the same list of peers;"
                + " see their logs.";
        RaftOptions ofGroup = Raft.options()
                .peers(resources.options().peers())
                .electionTimeout(Duration.ofNanos(resources.electionNanos()));
        discovery = PeerDiscovery.forHost(
                async.loop(),
                resources.environment(),
                resources.mux().channels(GroupNames.METADATA),
                toNodeOptions(ofGroup),
                resources.address());
        async.onLoop(discovery).thenCompose(this::onDiscovered).whenComplete((done, failure) -> discovery = null);
    }

    private CompletableFuture<?> onDiscovered(Discovered found) {
        boolean isChosen = found.intent() == MemberBootstrap.Intent.START;
        if (isChosen && !hasFleet()) {
            return claimants().thenCompose(this::bootstrapUnlessClaimed);
        }
        return hosts.call(found.via().get(0), new Request.Describe()).thenCompose(this::meet);
    }

    /** A fleet may have dialled this host since the last step. The next step then deals with that fleet. */
    private CompletableFuture<Boolean> bootstrapUnlessClaimed(List<HostInfo> claimants) {
        if (hasFleet() || !claimants.isEmpty()) {
            return completedFuture(false);
        }
        List<HostRecord> peers =
                resources.options().peers().stream().map(HostRecord::expected).toList();
        return bootstrap(/* isDeclared= */ true, peers, List.of(), List.of());
    }

    private void stopDiscovery() {
        if (discovery != null) {
            discovery.cancel(false);
        }
    }

    /** Starts a new fleet; see {@link FleetBootstrap#run}. */
    CompletableFuture<Boolean> bootstrap(
            boolean isDeclared, List<HostRecord> expected, List<ClusterId> predecessors, List<Command> inheritance) {
        return bootstrap.run(isDeclared, expected, predecessors, inheritance);
    }

    /** Returns whether the replica that an unfinished rebuild has set aside has yet to resume. */
    boolean isUndoingRebuild() {
        return bootstrap.isUndoingRebuild();
    }

    /** Runs an operation on this host's replica of the metadata group. */
    CompletableFuture<Void> run(Operation operation, ClusterId cluster, List<String> via) {
        Operate request = new Operate(/* id= */ 0, operation, GroupNames.METADATA, cluster, /* member= */ null, via);
        return async.onLoop(host.run(request)).thenRun(() -> {});
    }

    /** Lists a new address among the contacts, so that a copy of this directory finds this host before it is enrolled. */
    void recordNewAddress() {
        FleetMembership saved = resources.directory().fleet();
        if (formerAddress().isEmpty() || saved.contacts().contains(resources.address())) {
            return;
        }
        List<String> contacts = Stream.concat(saved.contacts().stream(), Stream.of(resources.address()))
                .toList();
        try {
            resources
                    .directory()
                    .saveFleet(new FleetMembership(saved.id(), saved.address(), contacts, saved.movedFrom()));
        } catch (IOException e) {
            report(e);
        }
    }

    /** Durably records the fleet, and the hosts through which to find it. */
    void save(ClusterId fleet, Collection<String> contacts) {
        try {
            String movedFrom = resources.directory().fleet().addressBefore(resources.address());
            resources
                    .directory()
                    .saveFleet(new FleetMembership(fleet, resources.address(), List.copyOf(contacts), movedFrom));
        } catch (IOException e) {
            throw new StorageFailedException(
                    "Host " + resources.address() + " cannot record its fleet: " + Failures.messageOf(e), e);
        }
    }

    void report(Throwable failure) {
        String latest = "The host is waiting for its fleet. " + Failures.messageOf(Failures.unchecked(failure));
        if (!latest.equals(obstacle)) {
            resources.log().warn("{}", latest);
        }
        obstacle = latest;
    }
}
