package dev.pando.runtime.node;

import dev.pando.AccessStatus;
import dev.pando.Leadership;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.Versions;
import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Term;
import dev.pando.Vitals;
import dev.pando.access.AccessControl;
import dev.pando.core.RaftCore;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.catalog.MachineVersions;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.Notifier;
import dev.pando.runtime.metrics.AvailabilityMonitor;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.Alarms;
import dev.pando.status.Attributes;
import dev.pando.status.Dispute;
import dev.pando.status.FailureReports;
import dev.pando.status.PeerReport;
import dev.pando.status.RecoveryConflict;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Publishes the member's {@link Status}, {@link Readiness}, {@link Term} and {@link Roster} (the cluster's members) to
 * the application. The node's event loop writes them, and any thread may read them. The {@link Notifier} calls
 * subscribers.
 */
public final class StatusPublisher {
    private final NodeContext node;
    private final NodeComponents components;
    private final AccessControl access;
    private final ClusterSurvey survey;
    private final ReadinessCheck readiness;
    private final AvailabilityMonitor availability;
    private final Notifier.Topic<Term> terms;
    private final Notifier.Topic<Roster> rosters;
    private final LeadershipPublisher leadership;

    private volatile Map<String, String> attributes;
    private volatile Term term = new Term(0, Optional.empty());
    private volatile Roster roster = new Roster(0, List.of(), List.of(), List.of());
    private volatile LoopState loopState;
    private volatile long lastIndex;
    private volatile long commitIndex;
    private volatile long appliedIndex;

    /** Set when the node stops. The status no longer follows the Raft core after that. */
    private boolean isStopped;

    /**
     * The part of the status that only the node's event loop can compute, as of the last tick or change.
     *
     * @param capturedNanos when it was computed; 0 unless the member is a host's replica
     */
    private record LoopState(
            long capturedNanos,
            long term,
            Optional<MemberId> leader,
            long rosterIndex,
            List<Status.MemberStatus> members,
            String obstacle,
            int spareVoters,
            long waitingAppends,
            Map<String, Versions> versions,
            Map<MemberId, AccessStatus> peerAccess,
            List<RecoveryConflict> conflicts,
            List<Dispute> disputes,
            List<Status.Failure> followerFailures) {}

    StatusPublisher(NodeContext node, NodeComponents components, Notifier notifier, AccessControl access) {
        this.access = access;
        this.node = node;
        this.components = components;
        this.survey = new ClusterSurvey(node, components);
        this.readiness = components.readiness;
        this.availability = new AvailabilityMonitor(node, components.monitor);
        this.terms = notifier.newTopic(1);
        this.rosters = notifier.newTopic(1);
        this.leadership = new LeadershipPublisher(node, components.machines, notifier);
        this.attributes = node.config().options().attributes();
        this.loopState = capture();
        terms.publish(term);
        rosters.publish(roster);
    }

    public Term term() {
        return term;
    }

    public Roster roster() {
        return roster;
    }

    /**
     * Returns the status. Indexes and metrics are current; the rest is as of the last tick. May be called from any
     * thread.
     */
    public Status status() {
        return status(true, components.level.current());
    }

    /** Like {@link #status()}, without metrics and events. */
    public Status briefStatus() {
        return status(false, components.level.current());
    }

    /** @param isComplete false to leave out the metrics and events, which take much longer than the rest */
    private Status status(boolean isComplete, int level) {
        LoopState seen = loopState;
        long applied = appliedIndex; // read in this order, so that applied <= committed <= last
        long committed = commitIndex;
        long last = lastIndex;
        Vitals.Waiting waiting = new Vitals.Waiting(
                seen.waitingAppends, Math.max(0, last - committed), Math.max(0, committed - applied));
        Optional<MachinesStatus> machines = Optional.ofNullable(components.machines)
                .map(StateMachineRunner::status)
                .map(status -> MachineVersions.addTo(status, seen.versions));
        return new Status(
                node.cluster(),
                node.self(),
                seen.term,
                seen.leader,
                committed,
                applied,
                last,
                seen.obstacle.isEmpty(),
                seen.rosterIndex,
                level,
                isQuiescent() ? withCurrentContact(seen) : seen.members,
                machines,
                seen.obstacle,
                isComplete ? components.monitor.metrics().vitals(waiting) : StatusPackets.UNKNOWN_VITALS,
                isComplete ? components.monitor.events().events() : List.of(),
                seen.spareVoters,
                access.status(),
                isComplete ? seen.peerAccess : Map.of(),
                Alarms.of(seen.conflicts, seen.disputes, machines),
                failures(seen));
    }

    private List<Status.Failure> failures(LoopState seen) {
        List<Status.Failure> all = new ArrayList<>(components.monitor.failures().all());
        all.addAll(seen.followerFailures);
        return all;
    }

    /** May be called from any thread. */
    public boolean isQuiescent() {
        return components.quiescence != null && components.quiescence.isQuiescent();
    }

    /** Adds the time without ticks to the last contact with unreachable members. The others' hosts keep responding. */
    private List<Status.MemberStatus> withCurrentContact(LoopState seen) {
        long elapsedMs = (node.loop().nanoTime() - seen.capturedNanos) / 1_000_000;
        return seen.members.stream()
                .map(member -> !MemberState.UNREACHABLE.matches(member.state()) || member.lastContactMs() < 0
                        ? member
                        : new Status.MemberStatus(
                                member.id(),
                                member.address(),
                                member.role(),
                                member.state(),
                                member.matchIndex(),
                                member.lag(),
                                member.lastContactMs() + elapsedMs,
                                member.roundTripMicros(),
                                member.protocolLevel(),
                                member.isWitness()))
                .toList();
    }

    /** Whether the last published status says that an append could be committed. */
    boolean canCommit() {
        return loopState.obstacle.isEmpty();
    }

    /** May be called from any thread. */
    public Readiness readiness() {
        return readiness.readiness(appliedIndex);
    }

    /** See {@link ReadinessCheck#holdsUpRollout}. Called by any thread. */
    public boolean holdsUpRollout() {
        return readiness.holdsUpRollout();
    }

    /** Returns a state machine's committed version as of the last tick. May be called from any thread. */
    public int activeVersion(String machine) {
        return loopState.versions.getOrDefault(machine, Versions.NONE).active();
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Publishes the current indexes. Called on the node's event loop before callers are notified of the progress. */
    void progressed() {
        lastIndex = node.core().lastIndex();
        commitIndex = node.commitIndex();
        appliedIndex = node.appliedIndex();
        leadership.update();
    }

    public Member.Subscription onTerm(Consumer<Term> consumer) {
        return terms.subscribe(consumer);
    }

    public Member.Subscription onLeadership(Consumer<Optional<Leadership>> consumer) {
        return leadership.subscribe(consumer);
    }

    /** See {@link LeadershipPublisher#observe}. Called on the node's event loop. */
    public void observeLeadership(LongConsumer observer) {
        leadership.observe(observer);
    }

    /** May be called from any thread. */
    public synchronized void setAttribute(String name, String value) {
        attributes = Attributes.with(attributes, name, value);
    }

    public Member.Subscription onRoster(Consumer<Roster> consumer) {
        return rosters.subscribe(consumer);
    }

    /** Called on the node's event loop. */
    void termChanged() {
        if (isStopped) {
            return;
        }
        term = new Term(node.term(), leader());
        refresh();
        terms.publish(term);
    }

    /**
     * Called on the node's event loop. A joining member may learn the leader's id before it has the configuration with
     * the leader's address.
     */
    void rosterChanged() {
        if (term.leader().isEmpty() && leader().isPresent()) {
            termChanged();
        }
        Configuration configuration = node.configuration();
        roster = new Roster(
                node.core().configuration().index(),
                peers(configuration, configuration::isVoter),
                peers(configuration, configuration::isLearner),
                peers(configuration, configuration::isReplica));
        refresh();
        rosters.publish(roster);
    }

    /** Called on the node's event loop. */
    void tick() {
        if (isStopped) {
            return;
        }
        components.poller.tick();
        refresh();
        if (!components.lifecycle.isStopping()) {
            availability.tick(loopState.obstacle);
        }
    }

    void leaderSuspected() {
        if (!components.lifecycle.isStopping()) {
            refresh();
            availability.onLeaderSuspected(loopState.obstacle);
        }
    }

    /** Called on the node's event loop. */
    public void refresh() {
        if (isStopped) {
            return;
        }
        progressed();
        LoopState before = loopState;
        loopState = capture();
        components.monitor.membersChanged(before.members, loopState.members);
    }

    /**
     * Publishes the final status: no leader, and no knowledge of any member's progress. Does not read the Raft core,
     * which may be what failed. Called on the node's event loop.
     *
     * @param obstacle why the member has stopped
     */
    void stopped(String obstacle) {
        isStopped = true;
        LoopState last = loopState;
        List<Status.MemberStatus> members =
                last.members.stream().map(StatusPublisher::withoutProgress).toList();
        loopState = new LoopState(
                0,
                last.term,
                Optional.empty(),
                last.rosterIndex,
                members,
                obstacle,
                0,
                0,
                last.versions,
                Map.of(),
                last.conflicts,
                last.disputes,
                List.of());
        readiness.stopped(obstacle);
        leadership.update();
        Term ended = new Term(last.term, Optional.empty());
        if (!ended.equals(term)) {
            term = ended;
            terms.publish(ended);
        }
    }

    private static Status.MemberStatus withoutProgress(Status.MemberStatus member) {
        String role = member.role().equals("leader") ? "voter" : member.role();
        return new Status.MemberStatus(
                member.id(),
                member.address(),
                role,
                MemberState.UNKNOWN.label(),
                -1,
                -1,
                -1,
                -1,
                member.protocolLevel(),
                member.isWitness());
    }

    /** Called on the node's event loop. */
    Packet.StatusReply statusReply(long requestId) {
        if (components.divergence != null && isComparing()) {
            components.divergence.startRoundEarly();
        }
        refresh();
        MemberId leader = node.core().leader();
        Packet.StatusReply reply = StatusPackets.packet(
                requestId,
                status(requestId != StatusPoller.PING_ID, node.committedLevel()), // clients gate commands by it
                leader != null && components.peers.isOutboundBusy(leader),
                healthReport());
        if (requestId == StatusPoller.PING_ID) {
            return reply;
        }
        return Attributes.addTo(reply, attributes);
    }

    private PeerReport.Builder healthReport() {
        PeerReport.Builder report = new PeerReport.Builder();
        components.health.addTo(
                report,
                isComparing(),
                components.validator.haltLimit().isReached(),
                Quorum.isQuorum(node.configuration(), id -> id.equals(node.self()) || components.peers.isOpen(id)));
        components.witnessSource.addTo(report);
        components.alarm.addTo(report);
        components.conflictAlarm.addTo(report);
        report.set(PeerReport.REPLAYING, components.isReplaying());
        if (components.stateRepair != null) {
            components.stateRepair.addTo(report);
        }
        if (components.machines != null) {
            components.machines.initialFiles().addTo(report);
        }
        if (components.snapshotTurns != null) {
            components.snapshotTurns.addTo(report);
        }
        if (components.archive != null) {
            components.archive.addTo(report);
        }
        return report;
    }

    /** See {@link AvailabilityMonitor#isChangingLeader}. Called on the node's event loop. */
    boolean isChangingLeader() {
        return availability.isChangingLeader();
    }

    boolean isComparing() {
        return components.divergence != null && components.divergence.isComparing();
    }

    private LoopState capture() {
        RaftCore core = node.core();
        ClusterSurvey.Result cluster = survey.take();
        if (cluster.obstacle().isEmpty()) {
            availability.onCanCommit();
        }
        components.otherVoters.onListed(cluster.members());
        readiness.update(cluster.obstacle(), availability.isChangingLeader());
        List<Dispute> disputes = components.alarm.disputes();
        components.monitor.metrics().setDivergedMachines(Alarms.countMachines(disputes));
        return new LoopState(
                components.quiescence == null ? 0 : node.loop().nanoTime(),
                core.term(),
                Optional.ofNullable(core.leader()),
                core.configuration().index(),
                cluster.members(),
                withDeniedServers(cluster.obstacle()),
                cluster.spareVoters(),
                components.memberSession.size(),
                components.versions.status(),
                peerAccess(),
                components.conflictAlarm.conflicts(),
                disputes,
                followerFailures(cluster.members()));
    }

    /** Leaves out unreachable followers, because their reports do not expire while the group is quiescent. */
    private List<Status.Failure> followerFailures(List<Status.MemberStatus> members) {
        if (!node.isLeader()) {
            return List.of();
        }
        List<Status.Failure> failures = new ArrayList<>();
        for (Status.MemberStatus member : members) {
            PeerReport report = components.poller.of(member.id());
            if (report != null && !MemberState.UNREACHABLE.matches(member.state())) {
                failures.addAll(FailureReports.of(report.status()));
            }
        }
        return failures;
    }

    /** A server whose certificate is denied otherwise looks merely unreachable. */
    private String withDeniedServers(String obstacle) {
        String denied = obstacle.isEmpty() ? "" : access.status().certificateProblem();
        return denied.isEmpty() ? obstacle : obstacle + " " + denied;
    }

    /** A quiescent group does not poll, so its reports would be outdated. Hosts report their policies themselves. */
    private Map<MemberId, AccessStatus> peerAccess() {
        return components.quiescence == null ? components.poller.peerAccess(access.isEnabled()) : Map.of();
    }

    private Optional<Peer> leader() {
        MemberId leader = node.core().leader();
        return leader == null
                ? Optional.empty()
                : node.configuration().server(leader).map(s -> new Peer(s.id(), s.address(), s.isWitness()));
    }

    private static List<Peer> peers(Configuration configuration, Predicate<MemberId> which) {
        return configuration.servers().stream()
                .filter(server -> which.test(server.id()))
                .map(server -> new Peer(server.id(), server.address(), server.isWitness()))
                .toList();
    }
}
