package dev.pando.runtime.divergence;

import dev.pando.MemberEvent;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.status.Dispute;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Exchanges checksums of command results with the other members, and reports mismatches. Voters compare with every
 * member, and the other members with the voters. Nothing is sent while no commands are applied. A state machine whose
 * results differ from those of a majority of the voters is halted.
 *
 * <p>The public methods run on the node's loop. Once a second they hand what has arrived to a round on the state
 * machine loop, which owns the checksums. That round hands back what to send and report.
 *
 * <p>Only a majority that differs in the same way halts a voter, or one nondeterministic result would cause an outage.
 */
public final class DivergenceDetector {
    private static final long ROUND_NANOS = 1_000_000_000;

    /** Bounds the packets that wait for a blocked state machine loop. Later sums cover the commands of dropped ones. */
    private static final int MAX_RECEIVED = 8_192;

    /** Bounds what a round adds to one connection's queue. */
    private static final int MAX_PACKETS_PER_MEMBER = 64;

    private final NodeContext node;
    private final PeerConnections peers;
    private final NodeMonitor monitor;
    private final EventLoop machineLoop;
    private final Machines instances;
    private final CatchUp catchUp;
    private final DivergenceAlarm alarm;
    private final OtherVoters otherVoters;

    // Used on the node's loop.
    private final List<Addressed> received = new ArrayList<>();
    private final Set<MemberId> reconnected = new TreeSet<>();
    private long roundStartNanos;
    private boolean isRoundRunning;

    /**
     * Whether the member has started with a log, and its results are unconfirmed. See {@link #isReplaying}. Read by any
     * thread.
     */
    private volatile boolean isReplaying;

    /** Whether a peer's results have differed since this member started. */
    private boolean wasContradicted;

    /** Whether a voter has confirmed the results of this member's catch-up, or none could in time. */
    private boolean isConfirmed;

    /** Whether it was a voter that confirmed them. */
    private boolean isSupported;

    /** The time until which this member waits for that confirmation. */
    private long confirmByNanos;

    /** Whether that time has yet to pass for the first time. Only until then do other members' records count. */
    private boolean isStarting = true;

    /** The commit index at the end of the first catch-up; 0 until then. This member has missed no later command. */
    private long missedIndex;

    /** The applied index at the start of the last round, if that left nothing to send or report; otherwise -1. */
    private long settledIndex = -1;
    /** The applied index at which the checksums were last trimmed. */
    private long trimmedIndex;

    /** The members to compare with, and the configuration that they come from. */
    private final List<MemberId> partners = new ArrayList<>();

    private Configuration partnersFrom = Configuration.EMPTY;

    // Used on the state machine loop.
    private final Map<String, MachineComparison> machines = new TreeMap<>();

    /** By the name of each state machine that has a recorder, even if it is halted. */
    private final Map<String, EarlierRuns> earlierRuns = new TreeMap<>();

    /** Counts up from the process's random id, so that no two instances on a member share an id. */
    private long lastInstance;

    /** This member's state machines. Called on the state machine loop. */
    public interface Machines {
        /** Returns the checksums of the current instances. */
        List<ResultChecksums> checksums();

        /** Halts an instance whose results are wrong. May be called again in each round. */
        void diverged(ResultChecksums instance, String finding);

        /** Returns the recorders of the state machines that run the application's code. */
        Collection<ResultRecorder> recorders();

        /** Replaces the state of an instance that has applied old commands with other results than they had. */
        void changedResults(ResultChecksums instance, String finding);

        /** Returns the index of each halt that a divergence has caused, by state machine id. Called by any thread. */
        Map<Integer, Long> divergences();
    }

    /** A packet with its sender or recipient. */
    private record Addressed(MemberId member, Packet.Checksums packet) {}

    private record RoundInput(
            Electorate electorate,
            List<Addressed> received,
            List<MemberId> reconnected,
            List<MemberId> ready,
            Map<MemberId, Long> replacedIndexes,
            long ownReplacedIndex,
            long missedIndex,
            boolean isAlarmRaised,
            boolean isStarting,
            boolean isOverdue) {

        Configuration configuration() {
            return electorate.configuration();
        }
    }

    private record RoundOutput(
            List<Addressed> toSend,
            List<Divergence> divergences,
            List<Dispute> disputes,
            long partlyComparedMachines,
            boolean hasUnreported,
            boolean isSupported,
            boolean isOverdue) {}

    /** The member's first catch-up with its leader. Until that is over, a later entry may skip an applied command. */
    public interface CatchUp {
        boolean hasCaughtUpOnce();
    }

    public DivergenceDetector(
            NodeContext node,
            NodeResources resources,
            PeerConnections peers,
            NodeMonitor monitor,
            Machines instances,
            DivergenceAlarm alarm,
            OtherVoters otherVoters,
            CatchUp catchUp) {
        this.alarm = alarm;
        this.otherVoters = otherVoters;
        this.catchUp = catchUp;
        this.node = node;
        this.peers = peers;
        this.monitor = monitor;
        this.machineLoop = resources.loops().machines;
        this.instances = instances;
        this.lastInstance = resources.incarnation();
        this.roundStartNanos = node.loop().nanoTime();
        boolean isRestart =
                resources.store().lastIndex() > 0 && resources.identity().hasHistory();
        this.isReplaying = isRestart && hasOtherFullVoter();
        restartConfirmation();
    }

    public void received(MemberId from, Packet.Checksums packet) {
        if (received.size() < MAX_RECEIVED) {
            received.add(new Addressed(from, packet));
        }
        if (awaitsComparison() || packet.isFromStart()) {
            startRoundEarly();
        }
    }

    /** Returns whether this member may be about to get a vote or the leadership, and its results are unconfirmed. */
    public boolean isComparing() {
        Configuration configuration = node.configuration();
        return !isConfirmed
                && (!configuration.isVoter(node.self())
                        || node.config().options().priority() > 0);
    }

    /**
     * A restarted member may run a faulty release, which would spread if a rollout continued. Such a member is
     * therefore <em>replaying</em> until another voter has confirmed the results that it has replayed, or none could in
     * time. If they differ, it stays so until the alarm is settled. Called by any thread.
     *
     * <p>If the voters cannot compare the results, the member waits for at most 2 s and one election timeout. A replay
     * ends at a halt, so the commands behind the halt are compared only after the member is ready.
     */
    public boolean isReplaying() {
        return isReplaying;
    }

    /** Returns whether this member is replaying, or is joining and has yet to compare the missed commands. */
    public boolean isUnconfirmed() {
        return isReplaying || (isComparing() && !node.configuration().isVoter(node.self()));
    }

    /** Returns whether the comparison of this member's replay has ended in a dispute. */
    public boolean isContradicted() {
        return isReplaying && isConfirmed && isInDoubt();
    }

    /** Returns whether a promotion or this member's readiness waits for a round. */
    public boolean awaitsComparison() {
        return isComparing() || (isReplaying && !isContradicted());
    }

    /** Starts a round now or at the next tick, because a promotion may be waiting for it. */
    public void startRoundEarly() {
        roundStartNanos = node.loop().nanoTime() - ROUND_NANOS;
        tick(-1);
    }

    /** Allows for a round on each side. Voters that have applied nothing since they restored a snapshot send nothing. */
    private void restartConfirmation() {
        confirmByNanos =
                node.loop().nanoTime() + 2 * ROUND_NANOS + node.config().electionTimeoutNanos();
    }

    /** Notes a new connection to a member. What was sent over the previous one may have been lost. */
    public void connected(MemberId member) {
        reconnected.add(member);
    }

    /**
     * Replaces {@link #tick} while the replica is quiescent: runs the remaining rounds, then frees memory.
     *
     * @return the time until the next call is due; {@code Long.MAX_VALUE} if only a task on the node's loop can cause that
     */
    public long maintain(long appliedIndex) {
        if (!isIdle(appliedIndex)) {
            tick(appliedIndex);
            return isRoundRunning
                    ? Long.MAX_VALUE
                    : roundStartNanos + ROUND_NANOS - node.loop().nanoTime();
        }
        if (trimmedIndex != appliedIndex) {
            trimmedIndex = appliedIndex;
            machineLoop.execute(() -> instances.checksums().forEach(ResultChecksums::trim));
        }
        return Long.MAX_VALUE;
    }

    /** Returns whether further rounds have nothing to do while the state machines stay at this index. */
    private boolean isIdle(long appliedIndex) {
        return settledIndex == appliedIndex && received.isEmpty() && reconnected.isEmpty() && !isComparing();
    }

    /** @param appliedIndex the index up to which the state machines have applied the log; -1 if unknown */
    public void tick(long appliedIndex) {
        long now = node.loop().nanoTime();
        boolean mayCompare = catchUp.hasCaughtUpOnce();
        if (mayCompare && missedIndex == 0) {
            missedIndex = node.core().commitIndex();
        }
        if (mayCompare && now - confirmByNanos >= 0) {
            isStarting = false;
        }
        if (!mayCompare || !node.core().canCommit()) {
            restartConfirmation();
        }
        instances.divergences().forEach((machine, index) -> alarm.raise(machine, node.self(), index));
        if (mayCompare) {
            updateReplaying();
        }
        boolean isDue = now - roundStartNanos >= ROUND_NANOS || (isReplaying && !isConfirmed);
        if (isRoundRunning || !isDue) {
            return;
        }
        roundStartNanos = now;
        if (!mayCompare) {
            return;
        }
        isRoundRunning = true;
        settledIndex = isIdle(appliedIndex) ? appliedIndex : -1;
        RoundInput input = new RoundInput(
                electorate(),
                List.copyOf(received),
                List.copyOf(reconnected),
                readyMembers(),
                partners.stream().collect(Collectors.toMap(member -> member, alarm::replacedIndexOf)),
                alarm.replacedIndexOf(node.self()),
                missedIndex,
                alarm.isRaised(),
                isStarting,
                !isConfirmed && now - confirmByNanos >= 0);
        received.clear();
        reconnected.clear();
        machineLoop.execute(() -> {
            RoundOutput output = runRound(input);
            node.loop().execute(() -> finish(output, appliedIndex));
        });
    }

    private Electorate electorate() {
        Set<MemberId> confirmed = otherVoters.confirmed();
        if (isConfirmed && !isReplaying) {
            confirmed.add(node.self());
        }
        return new Electorate(node.configuration(), node.self(), confirmed, alarm.membersInDispute());
    }

    private void updateReplaying() {
        if (isReplaying) {
            isReplaying = (!isConfirmed && hasOtherFullVoter()) || isInDoubt();
        }
    }

    /** During a dispute, the timeout confirms no replay, because that replay could then outvote the correct member. */
    private boolean isInDoubt() {
        return (wasContradicted && alarm.isDisputed())
                || (!isSupported && !alarm.membersInDispute().isEmpty());
    }

    /** A voter counts even if it is not connected. After a quick restart, it rejects this member's first connection. */
    private boolean hasOtherFullVoter() {
        return node.configuration().voters().stream()
                .anyMatch(voter -> !voter.isWitness() && !voter.id().equals(node.self()));
    }

    /** Returns the members to compare with that can be sent checksums now. */
    private List<MemberId> readyMembers() {
        Configuration configuration = node.configuration();
        if (!configuration.equals(partnersFrom)) {
            partnersFrom = configuration;
            partners.clear();
            for (Server server : configuration.servers()) {
                if (!server.isWitness() && (configuration.isVoter(node.self()) || configuration.isVoter(server.id()))) {
                    partners.add(server.id());
                }
            }
        }
        List<MemberId> ready = new ArrayList<>(partners.size());
        for (MemberId member : partners) {
            if (peers.isOpen(member) && !peers.isOutboundBusy(member)) {
                ready.add(member);
            }
        }
        return ready;
    }

    private void finish(RoundOutput output, long appliedIndex) {
        isRoundRunning = false;
        isSupported |= output.isSupported();
        isConfirmed |= output.isSupported() || output.isOverdue();
        wasContradicted |= !output.disputes().isEmpty();
        settledIndex = output.toSend().isEmpty() && !output.hasUnreported() ? appliedIndex : -1;
        if (node.isStopped()) {
            return;
        }
        for (Addressed next : output.toSend()) {
            peers.send(next.member(), next.packet());
        }
        output.disputes().forEach(dispute -> alarm.raise(dispute.machine(), dispute.peer(), dispute.index()));
        updateReplaying();
        for (Divergence divergence : output.divergences()) {
            monitor.record(MemberEvent.Kind.DIVERGED, divergence.about(), divergence.describe());
        }
        monitor.metrics().setPartlyComparedMachines(output.partlyComparedMachines());
    }

    // The rest runs on the state machine loop.

    private RoundOutput runRound(RoundInput input) {
        trackInstances(input.configuration());
        for (Addressed next : input.received()) {
            MachineComparison machine = machines.get(ChecksumReport.machineOf(next.packet()));
            if (machine != null) {
                machine.receive(next.member(), next.packet());
            }
        }
        for (MachineComparison machine : machines.values()) {
            machine.retain(input.configuration());
            input.reconnected().forEach(machine::resendTo);
        }
        List<Addressed> toSend = exchangeEarlierRuns(input); // first, because the others may confirm their receiver
        toSend.addAll(takeUnsent(input.ready())); // before a halt, so that the others report it too
        List<Dispute> disputes = new ArrayList<>();
        List<Divergence> divergences = new ArrayList<>();
        long partlyCompared = 0;
        boolean hasUnreported = false;
        boolean areAllConfirmed = true;
        for (MachineComparison machine : machines.values()) {
            int id = MachineIds.of(machine.own().machine());
            Divergence divergence = machine.compare(
                    node.self(), (peer, index) -> disputes.add(new Dispute(id, node.self(), peer, index)));
            if (divergence != null) {
                divergences.add(divergence);
            }
            partlyCompared += machine.isPartlyCompared() ? 1 : 0;
            hasUnreported |= machine.hasUnreported();
            machine.markWrongPeers(input.electorate(), input.replacedIndexes());
            areAllConfirmed &= judge(machine, input);
        }
        return new RoundOutput(
                toSend, divergences, disputes, partlyCompared, hasUnreported, areAllConfirmed, input.isOverdue());
    }

    /** Takes in the other members' records, and returns this member's to send. During an alarm, any may be wrong. */
    private List<Addressed> exchangeEarlierRuns(RoundInput input) {
        for (ResultRecorder recorder : instances.recorders()) {
            earlierRuns.computeIfAbsent(recorder.machine(), name -> new EarlierRuns(recorder));
        }
        for (Addressed next : input.received()) {
            String machine = EarlierRuns.machineOf(next.packet());
            EarlierRuns runs = machine == null ? null : earlierRuns.get(machine);
            if (runs != null) {
                runs.receive(next.member(), next.packet());
            }
        }
        List<Addressed> toSend = new ArrayList<>();
        for (EarlierRuns runs : earlierRuns.values()) {
            if (!input.isStarting() || input.isAlarmRaised()) {
                runs.forgetReceived();
            }
            if (!input.isStarting()) {
                runs.markChecked(); // also for a retired state machine, which is no longer judged
            }
            input.reconnected().forEach(runs::resendTo);
            for (MemberId member : input.isAlarmRaised() ? List.<MemberId>of() : input.ready()) {
                runs.takeUnsent(member, input.ownReplacedIndex())
                        .forEach(packet -> toSend.add(new Addressed(member, packet)));
            }
        }
        return toSend;
    }

    /** Halts a state machine whose results are wrong. Returns whether a voter has confirmed them. */
    private boolean judge(MachineComparison machine, RoundInput input) {
        EarlierRuns runs = earlierRuns.get(machine.own().machine());
        List<MemberId> agreedEarlier = runs == null ? List.of() : runs.compare(machine.own(), machine.initialIndex());
        boolean hasSupport = machine.isConfirmed(input.electorate(), agreedEarlier);
        boolean isVoter = input.configuration().isVoter(node.self());
        Mismatch wrong = machine.outvoted(input.electorate(), input.isOverdue() && !hasSupport && !isVoter);
        if (wrong != null) {
            instances.diverged(machine.own(), Divergence.describeOwn(wrong));
        }
        if (runs != null && !machine.isContradicted()) { // a difference from a running member raises the alarm instead
            replaceIfChanged(machine.own(), runs, input.missedIndex());
        }
        if (runs != null && (hasSupport || input.isOverdue())) {
            runs.markChecked();
        }
        return hasSupport;
    }

    private void replaceIfChanged(ResultChecksums instance, EarlierRuns runs, long missedIndex) {
        String finding = runs.contradiction(missedIndex);
        if (finding != null) {
            runs.revert();
            instances.changedResults(instance, finding);
        }
    }

    private void trackInstances(Configuration configuration) {
        for (ResultChecksums checksums : instances.checksums()) {
            MachineComparison machine = machines.get(checksums.machine());
            if (machine == null) {
                machine = new MachineComparison(checksums, ++lastInstance, new LogThrottle(machineLoop));
                machines.put(checksums.machine(), machine);
            } else if (!machine.isFor(checksums)) {
                machine.restart(checksums, ++lastInstance);
            }
        }
        for (CatalogEntry entry : configuration.machines()) {
            if (entry.isRetired()) {
                machines.remove(entry.name());
            }
        }
    }

    /** Takes the state machines that have waited longest first, so that each gets its turn. */
    private List<Addressed> takeUnsent(List<MemberId> members) {
        List<Addressed> toSend = new ArrayList<>();
        List<MachineComparison> due = new ArrayList<>();
        for (MemberId member : members) {
            due.clear();
            for (MachineComparison machine : machines.values()) {
                if (machine.hasUnsent(member)) {
                    due.add(machine);
                }
            }
            due.sort(Comparator.comparingLong(machine -> machine.sentIndex(member)));
            int limit = toSend.size() + MAX_PACKETS_PER_MEMBER;
            for (int next = 0; next < due.size() && toSend.size() < limit; next++) {
                due.get(next).takeUnsent(member).forEach(packet -> toSend.add(new Addressed(member, packet)));
            }
        }
        return toSend;
    }
}
