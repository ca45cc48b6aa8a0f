package dev.pando.runtime.health;

import dev.pando.Readiness;
import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.Failures;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.context.MachinesLookup;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.status.PeerReport;
import dev.pando.storage.snapshot.Runs;
import dev.pando.transport.Packet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Raft knows only whether a member responds, but a member that responds may be unable to serve. This class tells the
 * components that choose leaders and voters which members are <em>healthy</em>: their disk is not full, and none of
 * their state machines is halted or stuck.
 *
 * <p>A state machine <em>halts</em> if it fails to apply an entry or to restore a snapshot, or has diverged from a
 * majority of the voters. An operator can end a halt by a <em>skip</em> of the failing entry. A state machine is
 * <em>stuck</em> if it runs, but does not keep up with the log.
 *
 * <p>A member knows its own health, and learns that of its leader or followers from the {@link StatusPoller}. Health
 * holds only up to an index, the <em>checked index</em>, because a member may yet fail on an entry that it has not
 * reached. Runs on the node's event loop, except where a method says otherwise.
 *
 * <p>A diverged member serves no snapshot, backup or checksum, because two wrong copies would outvote the right one.
 */
public final class ClusterHealth {
    private static final Readiness FULL = new Readiness(Readiness.State.DISK_UNWRITABLE, Failures.DISK_FULL);

    private final NodeContext node;
    private final StatusPoller poller;
    private final MachinesLookup<MachineHealth> machines;
    private final LogWriter writer;
    private final DiskBudget disk;

    /** What a member's health depends on in its log writer. */
    public interface LogWriter {
        /** Returns whether a write has failed for lack of disk space, and waits for a retry. */
        boolean awaitsSpace();
    }

    public ClusterHealth(
            NodeContext node,
            StatusPoller poller,
            MachinesLookup<MachineHealth> machines,
            LogWriter writer,
            DiskBudget disk) {
        this.node = node;
        this.poller = poller;
        this.machines = machines;
        this.writer = writer;
        this.disk = disk;
    }

    // This member

    /** Returns why this member is unhealthy; null if it is healthy. */
    public @Nullable Readiness problem() {
        if (isDiskFull()) {
            return FULL;
        }
        Readiness halt = halt();
        return halt != null ? halt : stuck();
    }

    /** Returns why the state machines are stuck; null if they are not. */
    public @Nullable Readiness stuck() {
        MachineHealth own = machines.find();
        return own == null ? null : own.stuck().problem();
    }

    private boolean isDiskFull() {
        return disk.isFull() || writer.awaitsSpace();
    }

    public boolean isHealthy() {
        return problem() == null;
    }

    /** Returns why a state machine is halted; null if none is. Called by any thread. */
    public @Nullable Readiness halt() {
        MachineHealth own = machines.find();
        String message = own == null ? null : own.haltMessage(/* ignoringRawEntries= */ false);
        return message == null ? null : new Readiness(Readiness.State.HALTED, message);
    }

    /** Returns {@link MemberState#OK}, {@link MemberState#DISK_FULL}, {@link MemberState#HALTED} or {@link MemberState#STUCK}. */
    public MemberState state() {
        if (isDiskFull()) {
            return MemberState.DISK_FULL;
        } else if (halt() != null) {
            return MemberState.HALTED;
        }
        return stuck() == null ? MemberState.OK : MemberState.STUCK;
    }

    /** See {@link MachineHealth#prefersAnotherLeader}. The member then also reports itself as recently slow. */
    public boolean prefersAnotherLeader() {
        MachineHealth own = machines.find();
        return own != null && own.prefersAnotherLeader();
    }

    /** Returns whether this member is due to replace a wrong state by the leader's snapshot. */
    public boolean isRepairing() {
        MachineHealth own = machines.find();
        return own != null && own.neededSnapshotIndex() != 0;
    }

    /** Returns whether only another member's snapshot can end this member's halt. */
    public boolean needsOtherState() {
        MachineHealth own = machines.find();
        return own != null && (own.isSnapshotWrong() || isRepairing());
    }

    /** Returns whether this member is halted at an entry that its leader has passed without a skip. */
    public boolean isHaltedUnlikeLeader() {
        MachineHealth.Progress own = progress();
        HealthReport leader = ofLeader();
        if (!own.isHalted() || leader == null) {
            return false;
        }
        boolean wouldHaveSeenSkip = own.index() >= leader.checkedIndex();
        return leader.isHealthyAt(own.haltedIndex()) && wouldHaveSeenSkip;
    }

    /**
     * Adds this member's health to its report.
     *
     * @param isComparing whether the member has yet to find out if its results match the voters'
     */
    public void addTo(PeerReport.Builder report, boolean isComparing, boolean isLogAtLimit, boolean reachesQuorum) {
        report.set(PeerReport.STORING, disk.isFull() && !writer.awaitsSpace());
        MachineHealth local = machines.find();
        if (local == null) {
            return;
        }
        MachineHealth.Progress own = local.progress();
        // Without reported progress, the leader gives this member neither a vote nor the leadership.
        boolean withholdsProgress = isComparing && !own.isHalted();
        report.set(PeerReport.CHECKED_INDEX, withholdsProgress ? 0 : own.index());
        report.set(PeerReport.LOG_AT_LIMIT, isLogAtLimit);
        report.set(PeerReport.NO_QUORUM, !reachesQuorum);
        report.set(PeerReport.SLOW, local.stuck().wasRecentlySlow() || local.prefersAnotherLeader());
        if (own.isHalted()) {
            Runs runs = local.skipTargets().runs();
            report.set(PeerReport.HALTED_INDEX, own.haltedIndex());
            report.set(PeerReport.APPLIED, own.appliedByHalted());
            report.set(PeerReport.IN_DOUBT, own.inDoubtByHalted());
            report.set(PeerReport.ACCOUNTED_RUNS, runs.accounted());
            report.set(PeerReport.SEEN_RUNS, runs.seen());
        }
    }

    /** Runs a task once this member's health is known up to an index that the node has applied. */
    public void whenChecked(long index, Runnable task) {
        MachineHealth own = machines.find();
        if (own == null) {
            task.run();
        } else {
            own.whenApplied(index, task);
        }
    }

    @Nullable MachineHealth machines() {
        return machines.find();
    }

    /** Returns whether the cluster's full members run state machines. */
    boolean hasMachines() {
        return node.config().isWitness() ? !node.configuration().machines().isEmpty() : machines.find() != null;
    }

    boolean isLogAtLimit() {
        MachineHealth own = machines.find();
        return own != null && own.isLogAtLimit();
    }

    MachineHealth.Progress progress() {
        MachineHealth own = machines.find();
        return own == null ? MachineHealth.Progress.NONE : own.progress();
    }

    // Other members

    /** Returns the state in which a member last listed itself; {@link MemberState#OK} if that is unknown. */
    public MemberState stateOf(MemberId member) {
        HealthReport report = of(member);
        return report == null ? MemberState.OK : report.state();
    }

    /** Returns whether a member's disk is full, and it has also used up the space that it had preallocated. */
    public boolean awaitsSpace(MemberId member) {
        return stateOf(member) == MemberState.DISK_FULL && !PeerReport.valueIn(poller.of(member), PeerReport.STORING);
    }

    /** Returns whether a member's state machines were recently slow, and so may soon be stuck if it leads. */
    public boolean wasRecentlySlow(MemberId member) {
        return PeerReport.valueIn(poller.of(member), PeerReport.SLOW);
    }

    /** Returns whether a member has a halted state machine. A follower learns that of the others from its leader. */
    public boolean isKnownHalted(MemberId member) {
        if (member.equals(node.self())) {
            return halt() != null;
        }
        PeerReport report = node.isLeader() ? poller.of(member) : poller.ofLeader();
        if (report == null) {
            return false;
        }
        return report.status().members().stream()
                .filter(listed -> listed.id().equals(member))
                .anyMatch(listed -> MemberState.HALTED.matches(listed.state()));
    }

    /** Returns whether a member's state machines are known to have reached an index without a halt. */
    public boolean hasRunTo(MemberId member, long index) {
        if (member.equals(node.self())) {
            return progress().index() >= index && halt() == null;
        }
        PeerReport report = poller.of(member);
        Packet.MachinesStatus reported = report == null ? null : report.status().machines();
        return reported != null && reported.haltedIndex() == 0 && reported.appliedIndex() >= index;
    }

    /** Returns the index up to which another member's health is known; 0 if it has not reported. */
    public long checkedIndexOf(MemberId member) {
        HealthReport report = of(member);
        return report == null ? 0 : report.checkedIndex();
    }

    /**
     * Returns the fewest entries that wait for the state machines of another healthy member; empty if none has reported.
     * A leader compares its followers, and a follower knows only its leader.
     */
    public OptionalLong smallestBacklogOfOthers() {
        return poller.recentReports()
                .filter(report -> HealthReport.of(report).isHealthy())
                .map(PeerReport::status)
                .filter(status -> status.machines() != null)
                .mapToLong(ClusterHealth::backlogOf)
                .min();
    }

    private static long backlogOf(Packet.StatusReply status) {
        long machinesIndex = Objects.requireNonNull(status.machines()).appliedIndex();
        return Math.max(0, status.appliedIndex() - machinesIndex);
    }

    public boolean isKnownUnhealthy(MemberId member) {
        HealthReport report = of(member);
        return report != null && report.problem() != null;
    }

    /** Returns whether a member is healthy at an index, is not stalled or under repair, and could win an election. */
    public boolean isFitToLead(MemberId member, long index) {
        PeerReport report = poller.of(member);
        if (report == null || node.configuration().isWitness(member)) {
            return false;
        }
        HealthReport health = HealthReport.of(report);
        return health.state() == MemberState.OK && health.isHealthyAt(index) && !report.get(PeerReport.NO_QUORUM);
    }

    /** Returns whether another responsive voter is fit to lead, as far as it has applied the log. */
    public boolean isAnotherVoterFitToLead() {
        return node.configuration().voters().stream()
                .map(Server::id)
                .filter(voter -> !voter.equals(node.self()) && node.isResponsive(voter))
                .anyMatch(voter -> isFitToLead(voter, /* index= */ 0));
    }

    /** Returns whether a member is halted at an entry that it could skip as the leader, and could win an election. */
    public boolean canLeadSkip(MemberId member) {
        PeerReport report = poller.of(member);
        if (report == null || stateOf(member) != MemberState.HALTED) {
            return false;
        }
        boolean needsOtherState = report.get(PeerReport.WRONG_STATE) || report.get(PeerReport.NEEDED_SNAPSHOT) != 0;
        long haltedIndex = report.get(PeerReport.HALTED_INDEX);
        boolean isSkippable = report.get(PeerReport.APPLIED).values().stream().anyMatch(index -> index < haltedIndex);
        return isSkippable && !needsOtherState && !report.get(PeerReport.NO_QUORUM);
    }

    /**
     * Returns why another member is unhealthy although this one is healthy; otherwise null. It ignores a halt that this
     * member has not reached yet, and one that was reported before the skip that ended it.
     */
    public @Nullable String problemOnlyOf(MemberId member) {
        HealthReport report = of(member);
        MachineHealth.Progress own = progress();
        if (report == null || report.problem() == null || !isHealthy()) {
            return null;
        }
        boolean hasReachedHalt = own.index() >= report.haltedIndex();
        boolean isReportCurrent = report.checkedIndex() >= own.resumedIndex();
        return hasReachedHalt && isReportCurrent ? describe(member, report) : null;
    }

    String describe(MemberId member, HealthReport report) {
        String address = node.configuration()
                .server(member)
                .map(server -> " at " + server.address())
                .orElse("");
        return "Member " + member.brief() + address + " is unhealthy: "
                + Failures.sentence(String.valueOf(report.problem()));
    }

    @Nullable HealthReport of(MemberId member) {
        return parse(poller.of(member));
    }

    @Nullable HealthReport ofLeader() {
        return parse(poller.ofLeader());
    }

    /** Returns a member's report if that arrived after a time and covers an index. Otherwise polls, and returns null. */
    @Nullable HealthReport reportOrPoll(MemberId member, long index, long sinceNanos) {
        HealthReport report = parse(poller.since(member, sinceNanos));
        if (report == null || report.checkedIndex() < index) {
            poller.pollSoon(member);
            return null;
        }
        return report;
    }

    /**
     * Returns what a member has done with an entry, according to a status that arrived after a time. Polls the member
     * if there is no such status, or if the member has not reached the entry. Does not block.
     */
    EntryFate fateOrPoll(MemberId member, int machine, long index, long sinceNanos) {
        PeerReport report = poller.since(member, sinceNanos);
        EntryFate fate = report == null ? EntryFate.NOT_REACHED : EntryFate.of(report, machine, index);
        if (fate == EntryFate.NOT_REACHED) {
            poller.pollSoon(member);
        }
        return fate;
    }

    /** Returns what this leader and its responsive followers know of the members' restarts. */
    RunReports runReports() {
        Map<MemberId, Runs> reports = new TreeMap<>();
        MachineHealth own = machines.find();
        if (own != null) {
            reports.put(node.self(), own.skipTargets().runs());
        }
        for (FollowerStatus follower : node.core().followers()) {
            PeerReport report = poller.of(follower.member());
            if (report != null && node.isResponsive(follower.member())) {
                Runs runs = new Runs(report.get(PeerReport.ACCOUNTED_RUNS), report.get(PeerReport.SEEN_RUNS));
                reports.put(follower.member(), runs);
            }
        }
        return new RunReports(reports);
    }

    private static @Nullable HealthReport parse(@Nullable PeerReport report) {
        return report == null ? null : HealthReport.of(report);
    }
}
