package dev.pando.testkit.cluster;

import static java.util.stream.Collectors.toSet;

import dev.pando.InvalidDataException;
import dev.pando.MemberEvent;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.RemovedException;
import dev.pando.Roster;
import dev.pando.StorageFailedException;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.internal.FailureCause;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LostVoteException;
import dev.pando.storage.store.StorageFullException;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the members of a run: starts and restarts them, makes them join and leave, and checks why each one stops. It
 * is a violation if a member stops or fails to start for a reason that no fault explains.
 */
public final class Cluster implements SimulatedMachine.Owner, FaultTargets {
    /** How long the simulated operator waits for a leader before upgrading members as they advise. */
    private static final long TIMEOUT_NANOS = 15_000_000_000L;

    private final World world;
    private final SeededRandom preferences;
    private final int preferredPerMille;
    private final ClusterHistory history;
    private final Host host;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;
    private final AdminOperations administration;
    private final QuorumGuard quorumGuard;
    private final Versions versions;
    private final ChangingOptions changingOptions;
    private final DiskFaultTracker disks;
    private final GracefulCloses closes;
    private final Map<SimulatedMachine, MembershipStatus> memberships = new LinkedHashMap<>();

    /** Machines whose removal was ever requested. The removal may take effect later even if the request failed. */
    private final Set<SimulatedMachine> mayBeRemoved = new LinkedHashSet<>();

    /** Maps each machine being removed to the machine that received the request, until that request completes. */
    private final Map<SimulatedMachine, SimulatedMachine> expelled = new LinkedHashMap<>();

    /** The join settings of each machine that was added through a join or a replacement. */
    private final Map<SimulatedMachine, Admission> admissions = new LinkedHashMap<>();

    /** Machines that joined as read replicas or were asked to become one. All others must end up as voters. */
    private final Set<SimulatedMachine> mayBeReplicas = new LinkedHashSet<>();

    /** The last time at which a leader was observed. */
    private long ledNanos = Long.MAX_VALUE;

    /** The addresses of other members that each machine was given at its last start. */
    private final Map<SimulatedMachine, List<String>> hints = new LinkedHashMap<>();

    /** Receives member lifecycle events, and runs applications next to the members. */
    public interface Host {
        /** Completes the options of a process that is about to start. */
        RaftOptions options(SimulatedMachine machine, RaftOptions base);

        /** Called when a member has started. */
        void started(SimulatedMachine machine, LocalMember member, Executor executor);

        /** Called when a machine's process has ended. */
        void ended(SimulatedMachine machine);

        /** Called when a member has stopped by itself while its process keeps running. */
        void stopped(SimulatedMachine machine);

        /** Reports an event on a machine for the trace. */
        void noted(SimulatedMachine machine, String what);

        /** Returns whether an injected fault explains a divergence. */
        boolean isExpected(MemberEvent divergence);
    }

    /**
     * Creates an empty cluster.
     *
     * @param preferredPerMille how many of 1,000 members get a raised leader priority
     * @param olderPerMille how many of 1,000 starts use the older version; 0 if there is only one version
     */
    public Cluster(
            World world,
            int preferredPerMille,
            int olderPerMille,
            ClusterHistory history,
            Host host,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.preferences = world.newRandom("preferences");
        this.preferredPerMille = preferredPerMille;
        boolean mayChangeLeader = preferredPerMille != 0;
        this.changingOptions = new ChangingOptions(world.newRandom("options of starts"), mayChangeLeader);
        this.history = history;
        this.host = host;
        this.reached = reached;
        this.onViolation = onViolation;
        this.administration = new AdminOperations(this, history, world::nowNanos, onViolation);
        this.quorumGuard = new QuorumGuard(this, history);
        this.disks = new DiskFaultTracker(history, reached);
        this.closes = new GracefulCloses(disks::hasTrouble, onViolation);
        this.versions = new Versions(olderPerMille, world.newRandom("versions of starts"));
    }

    /** Returns the tracker that decides which further faults the cluster can survive. */
    public QuorumGuard quorumGuard() {
        return quorumGuard;
    }

    /** Returns the tracker of injected disk faults. */
    public DiskFaultTracker disks() {
        return disks;
    }

    @Override
    public void noteFailing(SimulatedMachine machine) {
        disks.noteFailing(machine);
    }

    @Override
    public void noteFull(SimulatedMachine machine, boolean isFull) {
        disks.noteFull(machine, isFull);
    }

    /** Returns the sender of admin operations. */
    public AdminOperations administration() {
        return administration;
    }

    /** Returns every machine that ever had a member, with its current status. */
    public Map<SimulatedMachine, MembershipStatus> memberships() {
        return memberships;
    }

    public List<SimulatedMachine> with(MembershipStatus membership) {
        return memberships.entrySet().stream()
                .filter(entry -> entry.getValue() == membership)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public List<SimulatedMachine> running() {
        return memberships.keySet().stream()
                .filter(machine -> machine.member() != null)
                .toList();
    }

    @Override
    public List<SimulatedMachine> runningWithClients() {
        return world.machines().stream()
                .filter(machine -> memberships.containsKey(machine) ? machine.member() != null : machine.isUp())
                .toList();
    }

    /** Returns the machines whose member runs and is not leaving. */
    public List<SimulatedMachine> staying() {
        return running().stream()
                .filter(machine -> memberships.get(machine) == MembershipStatus.MEMBER)
                .toList();
    }

    /** Returns the machines whose member is down and will be restarted. */
    public List<SimulatedMachine> down() {
        return memberships.entrySet().stream()
                .filter(entry -> entry.getKey().member() == null
                        && (entry.getValue() == MembershipStatus.MEMBER
                                || entry.getValue() == MembershipStatus.LEAVING))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the machine of the leader with the highest term, or null if there is no leader. */
    @Override
    public @Nullable SimulatedMachine leader() {
        MemberHistory latest = null;
        for (MemberHistory member : history.members()) {
            if (member.leads()
                    && (latest == null || member.core().term() > latest.core().term())) {
                latest = member;
            }
        }
        return latest == null ? null : latest.machine();
    }

    public boolean isSettling() {
        return running().stream().anyMatch(machine -> !machine.isReady());
    }

    // Operations on the cluster

    /** Gives all members the latest protocol level, for a workload that needs it. Call it before {@link #bootstrap}. */
    public void disableOlderVersion() {
        versions.disableOlder();
    }

    /** Bootstraps the cluster with its first member. */
    public void bootstrap() {
        start(newMachine());
    }

    /** Adds a new member on a new machine. */
    public SimulatedMachine join(boolean isReplica) {
        SimulatedMachine machine = newMachine();
        admissions.put(machine, new Admission(List.of(), isReplica, null));
        if (isReplica) {
            mayBeReplicas.add(machine);
        }
        start(machine);
        return machine;
    }

    /** Adds a witness on a new machine. */
    public SimulatedMachine joinAsWitness() {
        SimulatedMachine machine = world.machine(this);
        machine.setWitness(true);
        memberships.put(machine, MembershipStatus.MEMBER);
        admissions.put(machine, Admission.NONE);
        start(machine);
        return machine;
    }

    private SimulatedMachine newMachine() {
        SimulatedMachine machine = world.machine(this);
        int priority = preferences.happens(preferredPerMille) ? preferences.nextInt(1, 3) : 0;
        machine.tune(
                options -> host.options(machine, changingOptions.apply(options).priority(priority)));
        memberships.put(machine, MembershipStatus.MEMBER);
        return machine;
    }

    /** Starts the machine's member, new or from its existing data, unless it is already running. */
    @Override
    public void start(SimulatedMachine machine) {
        MembershipStatus membership = memberships.get(machine);
        if (machine.isUp() && machine.member() == null && !machine.isRepairing()) {
            machine.kill(); // end the process of the stopped member
        }
        if (machine.isUp() || !(membership == MembershipStatus.MEMBER || membership == MembershipStatus.LEAVING)) {
            return;
        }
        versions.choose(machine);
        Admission admission = admissions.get(machine);
        List<String> others = addresses(machine);
        hints.put(machine, others);
        RaftException refusal = admission == null
                ? machine.start(MemberBootstrap.Intent.START, others)
                : machine.start(
                        MemberBootstrap.Intent.JOIN,
                        new Admission(others, admission.isReplica(), admission.replaced()));
        if (refusal != null) {
            refused(machine, refusal);
        } else if (machine.member() != null) {
            host.noted(machine, "starts");
        }
    }

    /**
     * Upgrades the members that run the older version, at the end of a run. Some runs do so only if the cluster's
     * protocol level requires it; otherwise the cluster must keep working with both versions.
     */
    public void upgrade() {
        boolean isLeftBehind = hasLeftOlderBehind() || isDividedByLevel();
        if (versions.settle() || isLeftBehind) {
            Stream.concat(running().stream(), down().stream()).forEach(this::upgrade);
        }
    }

    private boolean hasLeftOlderBehind() {
        return Versions.leavesOlderBehind(committedConfiguration().level());
    }

    /**
     * Detects a cluster that is split by protocol level. With an even number of members, half may have an uncommitted
     * level increase in their logs while the others have been downgraded. The downgraded members can neither accept
     * that entry nor win the votes of the first half. Members report this, and only an upgrade resolves it.
     */
    private boolean isDividedByLevel() {
        if (leader() != null || ledNanos == Long.MAX_VALUE) {
            ledNanos = world.nowNanos();
        }
        return world.nowNanos() - ledNanos > TIMEOUT_NANOS
                && running().stream()
                        .anyMatch(machine -> Versions.leavesOlderBehind(
                                machine.runningMember().status().protocolLevel()));
    }

    private void upgrade(SimulatedMachine machine) {
        if (!versions.isOlder(machine)) {
            return;
        }
        versions.upgrade(machine);
        if (machine.isUp()) {
            host.noted(machine, "is upgraded");
            machine.kill();
            start(machine);
        }
    }

    /** Returns whether the protocol level is the highest that all members support. Always true if some are down. */
    public boolean isLevelRaised() {
        Configuration committed = committedConfiguration();
        List<SimulatedMachine> members = running().stream()
                .filter(machine ->
                        committed.contains(machine.runningMember().self().id()))
                .toList();
        int common = members.stream()
                .mapToInt(machine -> Math.min(machine.highestLevel(), machine.baseLevel()))
                .min()
                .orElse(committed.level());
        return committed.level() >= common
                || members.size() < committed.servers().size();
    }

    /**
     * Restarts, with current addresses, each member that can no longer find the cluster. This happens when it is not in
     * the configuration (not yet added, or removed without knowing), so that no member connects to it, and all members
     * that it knows have moved.
     */
    public void restartStrandedMembers() {
        Configuration committed = committedConfiguration();
        Set<String> inhabited = running().stream()
                .filter(machine ->
                        committed.contains(machine.runningMember().self().id()))
                .map(SimulatedMachine::address)
                .collect(toSet());
        for (SimulatedMachine machine : running()) {
            Peer self = machine.runningMember().self();
            if (!committed.contains(self.id()) && addressesKnownTo(machine).noneMatch(inhabited::contains)) {
                restartWithAddresses(machine);
            }
        }
        // The same applies to members whose log is being repaired.
        world.machines().stream().filter(SimulatedMachine::isRepairing).forEach(this::restartWithAddresses);
    }

    private void restartWithAddresses(SimulatedMachine machine) {
        host.noted(machine, "is restarted with current member addresses");
        machine.kill();
        start(machine);
    }

    private Stream<String> addressesKnownTo(SimulatedMachine machine) {
        Roster roster = machine.runningMember().roster();
        Stream<Peer> peers =
                Stream.of(roster.voters(), roster.learners(), roster.replicas()).flatMap(List::stream);
        return Stream.concat(hints.getOrDefault(machine, List.of()).stream(), peers.map(Peer::address));
    }

    /** Returns the addresses of the members that can admit the joiner or tell it where the others are. */
    private List<String> addresses(SimulatedMachine joiner) {
        List<String> addresses = new ArrayList<>();
        for (Map.Entry<SimulatedMachine, MembershipStatus> entry : memberships.entrySet()) {
            if (entry.getKey() != joiner && entry.getValue() != MembershipStatus.LEFT) {
                addresses.add(entry.getKey().address());
            }
        }
        return addresses.isEmpty() ? List.of(joiner.address()) : addresses;
    }

    /** Wipes a machine's data. The machine never returns. */
    public void wipe(SimulatedMachine machine) {
        loseData(machine);
        lose(machine);
    }

    /** Wipes a machine's data and starts a new member on it that replaces the old one. */
    public void replace(SimulatedMachine machine) {
        MemberId lost = Objects.requireNonNull(machine.member()).self().id();
        loseData(machine);
        history.damaged(machine);
        machine.kill();
        admissions.put(machine, new Admission(List.of(), false, lost));
        start(machine);
    }

    /** Ends the machine's process and changes its address for the next start. */
    public void move(SimulatedMachine machine, boolean isCrash) {
        if (isCrash) {
            machine.crash();
        } else {
            machine.kill();
        }
        machine.move();
        quorumGuard.moved(machine);
    }

    /** Crashes two machines and exchanges their addresses for the next start. */
    public void swap(SimulatedMachine one, SimulatedMachine other) {
        one.crash();
        other.crash();
        one.swapAddresses(other);
        quorumGuard.moved(one);
        quorumGuard.moved(other);
    }

    /** Returns whether the machine's member replaced an earlier one. */
    public boolean isReplacement(SimulatedMachine machine) {
        Admission admission = admissions.get(machine);
        return admission != null && admission.replaced() != null;
    }

    /** Wipes the disk and checks that the member cannot resume under its old identity. */
    private void loseData(SimulatedMachine machine) {
        machine.kill();
        machine.disk().wipe();
        history.damaged(machine);
        RaftException refusal = machine.start(MemberBootstrap.Intent.RESUME, List.of());
        if (!(refusal instanceof InvalidDataException)) {
            onViolation.accept(new Violation(
                    "EmptyStorage",
                    machine + " was wiped, but resuming did not fail with InvalidDataException: " + refusal));
        }
        reached.reached(Situation.MEMBER_REPLACED);
    }

    /** Crashes a machine permanently. */
    public void crashPermanently(SimulatedMachine machine) {
        machine.crash();
        memberships.put(machine, MembershipStatus.DEAD);
        host.noted(machine, "stays down");
    }

    private void lose(SimulatedMachine machine) {
        memberships.put(machine, MembershipStatus.LOST);
        history.damaged(machine);
        machine.kill();
        host.noted(machine, "is lost");
    }

    /** Makes the machine's member request to leave. */
    public void leave(SimulatedMachine machine) {
        LocalMember member = machine.member();
        if (member == null) {
            return;
        }
        leaves(machine);
        expelled.remove(machine); // its own request now decides whether it is leaving, not a removal by another member
        // A machine restarts with a join, which would bring back a member that had left by itself.
        member.leaveForOperator().whenComplete((done, failure) -> {
            if (failure == null) {
                left(machine);
            } else if (memberships.get(machine) == MembershipStatus.LEAVING && machine.member() == member) {
                memberships.put(machine, MembershipStatus.MEMBER); // leaving failed, so it stays a member
            }
        });
    }

    /** Asks another member to remove this machine's member, which stops when it learns of the removal. */
    public void expel(SimulatedMachine machine, SimulatedMachine asked) {
        LocalMember victim = machine.member();
        if (victim != null && asked.member() != null) {
            expelled(machine, asked, administration.remove(asked, victim.self().id()));
        }
    }

    /**
     * Asks a member to change several members at once.
     *
     * @param demoted the voters to turn into read replicas
     * @param victim the member to remove, or null for none
     */
    public void reconfigure(
            SimulatedMachine asked,
            Reconfiguration wanted,
            Set<SimulatedMachine> demoted,
            @Nullable SimulatedMachine victim) {
        mayBeReplicas.addAll(demoted);
        CompletableFuture<Void> answer = administration.reconfigure(asked, wanted);
        if (victim != null) {
            expelled(victim, asked, answer);
        }
    }

    private void expelled(SimulatedMachine machine, SimulatedMachine asked, CompletableFuture<Void> answer) {
        leaves(machine);
        expelled.put(machine, asked);
        answer.whenComplete((done, failure) -> {
            boolean isOpen = expelled.remove(machine, asked);
            if (isOpen && failure != null && memberships.get(machine) == MembershipStatus.LEAVING) {
                memberships.put(machine, MembershipStatus.MEMBER); // it stays a member, at least for now
            }
        });
    }

    /**
     * The member that received these removal requests is gone and the outcome is unknown, so the targets now request to
     * leave themselves.
     */
    private void expulsionsEnd(SimulatedMachine asked) {
        List<SimulatedMachine> victims = expelled.keySet().stream()
                .filter(machine -> expelled.get(machine) == asked)
                .toList();
        for (SimulatedMachine machine : victims) {
            expelled.remove(machine);
            if (memberships.get(machine) == MembershipStatus.LEAVING) {
                leave(machine);
            }
        }
    }

    private void leaves(SimulatedMachine machine) {
        memberships.put(machine, MembershipStatus.LEAVING);
        mayBeRemoved.add(machine);
    }

    /**
     * Checks at the end of a run that every intended member is in the committed configuration with the right role, and
     * knows the voters. Returns a description of the first mismatch, or null.
     */
    public @Nullable String misplaced() {
        Configuration committed = committedConfiguration();
        for (SimulatedMachine machine : with(MembershipStatus.MEMBER)) {
            LocalMember member = machine.member();
            if (member == null || !isInPlace(machine, committed, member.self())) {
                return machine + " does not have its intended role or address";
            }
            if (!ids(member.roster().voters())
                    .equals(committed.voters().stream().map(Server::id).collect(toSet()))) {
                return machine + " has the wrong voters: " + member.roster();
            }
        }
        return null;
    }

    private boolean isInPlace(SimulatedMachine machine, Configuration committed, Peer member) {
        boolean isThere = committed.servers().contains(new Server(member.id(), machine.address(), machine.isWitness()));
        return isThere
                && (committed.isVoter(member.id())
                        || (committed.isReplica(member.id()) && mayBeReplicas.contains(machine)));
    }

    private static Set<MemberId> ids(List<Peer> peers) {
        return peers.stream().map(Peer::id).collect(toSet());
    }

    Configuration committedConfiguration() {
        return history.committed().stream()
                .filter(entry -> entry.kind() == EntryKind.CONFIG)
                .reduce((earlier, later) -> later)
                .map(entry -> Configuration.decode(entry.payload()))
                .orElse(Configuration.EMPTY);
    }

    /** Records that a member has left, and checks that it is no longer in the committed configuration. */
    private void left(SimulatedMachine machine) {
        memberships.put(machine, MembershipStatus.LEFT);
        host.noted(machine, "has left");
        Configuration committed = committedConfiguration();
        for (MemberHistory member : history.members()) {
            if (member.machine() == machine && committed.contains(member.id())) {
                onViolation.accept(new Violation(
                        "LeftIsCommitted",
                        machine + " reports that it has left, but it is in the committed " + committed));
            }
        }
    }

    /** Returns whether a removal of this member was ever requested, and so may have taken effect or still may. */
    public boolean mayBeRemoved(SimulatedMachine machine) {
        return mayBeRemoved.contains(machine);
    }

    /** Checks that each member whose disk failed has stopped, allowing time for it to notice. Called periodically. */
    public void checkThatFailedDisksStopMembers(long timeoutNanos) {
        for (SimulatedMachine machine : running()) {
            if (disks.isFailureOverdue(machine, world.nowNanos(), timeoutNanos)) {
                onViolation.accept(new Violation(
                        "FailStop", machine + " is still running although a write or fsync on its disk failed"));
            }
        }
    }

    // Machine lifecycle callbacks

    @Override
    public CoreObserver coreObserver(SimulatedMachine machine) {
        return history.coreObserver(machine);
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {
        MemberHistory known =
                Objects.requireNonNull(history.member(member.self().id()));
        closes.started(machine, member, known.core().commitIndex());
        disks.started(machine);
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.MENDED) {
                repairedOnline(machine);
            } else if (event.kind() == MemberEvent.Kind.DIVERGED && !host.isExpected(event)) {
                onViolation.accept(new Violation("SameResults", machine + " reports: " + event.detail()));
            }
        });
        host.started(machine, member, executor);
        if (memberships.get(machine) == MembershipStatus.LEAVING) {
            leave(machine);
        }
    }

    @Override
    public boolean close(SimulatedMachine machine) {
        return memberships.get(machine) == MembershipStatus.MEMBER && machine.isReady() && closes.close(machine);
    }

    public GracefulCloses closes() {
        return closes;
    }

    private void repairedOnline(SimulatedMachine machine) {
        reached.reached(Situation.MENDED_IN_USE);
        history.repairedOnline(machine);
        disks.repairedOne(machine);
    }

    @Override
    public void ended(SimulatedMachine machine) {
        disks.ended(machine);
        history.ended(machine);
        host.ended(machine);
        administration.ended(machine);
        expulsionsEnd(machine);
    }

    @Override
    public void stopped(SimulatedMachine machine, @Nullable Throwable cause) {
        history.ended(machine);
        host.stopped(machine);
        MembershipStatus membership = memberships.get(machine);
        boolean isRemoved = cause instanceof RemovedException && mayBeRemoved.contains(machine);
        boolean isClosed = cause == null && membership != MembershipStatus.LEFT && closes.stopped(machine);
        if (isClosed) {
            host.noted(machine, "has closed");
        } else if (isTooOld(machine, cause)) {
            leftBehind(machine);
        } else if (membership == MembershipStatus.LEFT
                || isRemoved
                || (membership == MembershipStatus.LEAVING && cause == null)) {
            left(machine);
        } else if (disks.hasCorruption(machine)
                && cause instanceof StorageFailedException
                && cause.getCause() instanceof CorruptLogException) {
            reached.reached(Situation.DAMAGE_FOUND);
            world.time().schedule(0, () -> start(machine)); // deferred, so as not to restart inside the stop callback
        } else if (cause instanceof StorageFailedException && cause.getCause() instanceof StorageFullException) {
            onViolation.accept(new Violation("RoomIsWaitedFor", machine + " stopped because its disk is full", cause));
        } else if (cause instanceof StorageFailedException
                && disks.hasTrouble(machine)
                && !(cause.getCause() instanceof RuntimeException)) {
            reached.reached(Situation.STORAGE_FAILED);
            host.noted(machine, "stops: its storage failed");
        } else if (cause != null || !mayBeRemoved.contains(machine)) {
            String why = cause == null ? "no cause was reported" : String.valueOf(cause.getMessage());
            onViolation.accept(new Violation("MembersGoOn", machine + " has stopped: " + why, cause));
        }
    }

    /**
     * Returns whether the member failed because the cluster's protocol level is too new for its version, as reported by
     * its own log or by other members.
     */
    private boolean isTooOld(SimulatedMachine machine, @Nullable Throwable cause) {
        return versions.isOlder(machine)
                && cause instanceof RaftException
                && String.valueOf(cause.getMessage()).contains(FeatureLevel.REACHED);
    }

    @Override
    public void notReady(SimulatedMachine machine, @Nullable Throwable cause) {
        if (isTooOld(machine, cause)) {
            leftBehind(machine);
        }
    }

    /** Upgrades a member that was told its version is too old, after checking that the new level is committed. */
    private void leftBehind(SimulatedMachine machine) {
        if (!hasLeftOlderBehind()) {
            onViolation.accept(new Violation(
                    "RaiseIsCommitted", machine + " was told of a new protocol level that is not committed"));
        }
        world.time().schedule(0, () -> upgrade(machine)); // deferred, so as not to restart inside the stop callback
    }

    private void refused(SimulatedMachine machine, RaftException refusal) {
        boolean isUnusable = refusal instanceof InvalidDataException;
        if (isUnusable && hasLeft(machine, refusal)) {
            return;
        }
        if (isTooOld(machine, refusal)) {
            reached.reached(Situation.OLDER_VERSION_REFUSED);
            versions.upgrade(machine);
            start(machine);
            return;
        }
        boolean isDamaged =
                disks.hasCorruption(machine) || (disks.wasCorrupted(machine) && MemberBootstrap.isRepairable(refusal));
        boolean awaitsSpace = disks.isFull(machine) && !MemberBootstrap.isRepairable(refusal);
        if (isDamaged && isUnusable && !awaitsSpace) {
            reached.reached(Situation.DAMAGE_FOUND);
            repair(machine, refusal);
        } else if (!disks.hasTrouble(machine)) {
            onViolation.accept(
                    new Violation("MembersComeBack", machine + " failed to start: " + refusal.getMessage(), refusal));
        }
    }

    /** Repairs a corrupt member from its peers, which have the data and must be able to supply it. */
    private void repair(SimulatedMachine machine, RaftException refusal) {
        if (!MemberBootstrap.isRepairable(refusal)) {
            onViolation.accept(new Violation(
                    "MembersComeBack",
                    machine + " is corrupt, but does not try to repair from its peers: " + refusal.getMessage(),
                    refusal));
            return;
        }
        host.noted(machine, "repairs its log");
        machine.repair(addresses(machine), failure -> {
            if (failure == null) {
                reached.reached(
                        refusal.getCause() instanceof LostVoteException
                                ? Situation.VOTE_FOUND_AGAIN
                                : Situation.LOG_MENDED);
                history.repaired(machine);
                disks.repaired(machine);
                start(machine);
            } else if (isTooOld(machine, failure)) {
                versions.upgrade(machine);
                start(machine);
            } else if (failure instanceof RemovedException || isHopeless(failure)) {
                lose(machine);
            } else if (!disks.isFull(machine)) { // otherwise it is restarted when disk space is available
                onViolation.accept(new Violation(
                        "MembersComeBack",
                        machine + " is corrupt, and repair from its peers failed: " + failure.getMessage(),
                        failure));
            }
        });
    }

    /** Returns whether two things are corrupt at once, each of which is needed to recover the other. */
    private static boolean isHopeless(Throwable failure) {
        return FailureCause.is(failure, FailureCause.Kind.VOTE_AND_LOG_END_LOST);
    }

    /** Detects a member that recorded its removal on disk and crashed before reporting it. */
    private boolean hasLeft(SimulatedMachine machine, RaftException refusal) {
        boolean isGone = mayBeRemoved.contains(machine) && FailureCause.is(refusal, FailureCause.Kind.MEMBER_REMOVED);
        if (isGone) {
            left(machine);
        }
        return isGone;
    }

    @Override
    public void broke(SimulatedMachine machine, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        onViolation.accept(
                cause instanceof Violation violation
                        ? violation
                        : new Violation("Program", "a task on " + machine + " threw " + cause, cause));
    }
}
