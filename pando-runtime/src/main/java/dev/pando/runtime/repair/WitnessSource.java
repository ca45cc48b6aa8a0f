package dev.pando.runtime.repair;

import dev.pando.CompactionPolicy;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.DivergenceAlarm;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.PeerReport;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A witness runs no state machines, so it copies the leader's snapshots, and cannot tell whether they are correct. This
 * class makes the leader's offer, which says how far the snapshots can be trusted. The leader offers
 * nothing while a state machine is halted, and approves nothing while a voter contradicts its results.
 *
 * <p>The full members compare their results in the background. An index counts as <em>compared</em> if the voters
 * applied it at least {@link #COMPARISON_NANOS} ago, and none has contradicted the leader since. Runs on the node's
 * event loop.
 */
public final class WitnessSource {
    /** Allows for a round of the divergence check on each of two members, and for the packet between them. */
    private static final long COMPARISON_NANOS = 2_500_000_000L;

    /** A voter counts as lagging once it is between one and two of these periods behind the leader. */
    private static final long LAG_PERIOD_NANOS = 10_000_000_000L;

    private static final long NO_TERM = 0;

    private final NodeContext node;
    private final NodeResources resources;
    private final ClusterHealth health;
    private final @Nullable StateMachineRunner machines;
    private final DivergenceAlarm alarm;

    /**
     * The highest index that each voter has reported. On a busy link, a voter's latest report may expire. That must not
     * make the voter count as lagging.
     */
    private final Map<MemberId, Long> reportedIndexes = new TreeMap<>();

    /** The term to which the indexes below belong; {@link #NO_TERM} after a halt or dispute, which resets them. */
    private long term;

    private long comparedIndex;

    /** An index that the voters had applied at the time below, and that becomes the next compared index. */
    private long sampledIndex;

    private long sampledNanos;

    /** The leader's applied index at the start of the previous lag period. A voter below it is lagging. */
    private long overdueIndex;

    /** The leader's applied index at the start of the current lag period. */
    private long periodStartIndex;

    private long periodStartNanos;

    public WitnessSource(
            NodeContext node,
            NodeResources resources,
            ClusterHealth health,
            @Nullable StateMachineRunner machines,
            DivergenceAlarm alarm) {
        this.node = node;
        this.resources = resources;
        this.health = health;
        this.machines = machines;
        this.alarm = alarm;
    }

    /** Adds the offer, if there is one, to this member's report. */
    public void addTo(PeerReport.Builder report) {
        boolean isFullLeader = node.isLeader() && !node.config().isWitness();
        if (!isFullLeader || node.configuration().servers().stream().noneMatch(Server::isWitness)) {
            return;
        }
        long baseIndex = node.core().baseIndex();
        if (machines == null) { // without state machines, there are no results to compare
            offer(report, node.appliedIndex(), baseIndex);
            return;
        }
        if (health.halt() != null || machines.isRestoring() || machines.isSnapshotWrong()) {
            term = NO_TERM;
            return;
        }
        if (alarm.isDisputed()) {
            term = NO_TERM;
            comparedIndex = 0;
        } else {
            advanceComparedIndex(machines.progress().index());
        }
        boolean keepsLog = node.config().options().compaction().equals(CompactionPolicy.never());
        boolean takesSnapshotsOnRequest = machines.canSnapshot() && !keepsLog;
        long maxBaseIndex = takesSnapshotsOnRequest ? PeerReport.ANY_BASE : baseIndex;
        offer(report, comparedIndex, maxBaseIndex);
    }

    private void offer(PeerReport.Builder report, long approvedIndex, long maxBaseIndex) {
        report.set(PeerReport.OFFERED_SNAPSHOT, resources.snapshotIndex());
        report.set(PeerReport.COMPARED_INDEX, approvedIndex);
        report.set(PeerReport.MAX_BASE_INDEX, maxBaseIndex);
    }

    private void advanceComparedIndex(long ownIndex) {
        long now = node.loop().nanoTime();
        if (term != node.term()) {
            reset();
        }
        startLagPeriodIfDue(ownIndex, now);
        if (now - sampledNanos >= COMPARISON_NANOS) {
            comparedIndex = sampledIndex;
        }
        boolean needsNewSample = sampledIndex == comparedIndex;
        if (needsNewSample) {
            long followerIndex = sampleFollowers();
            long appliedByAll = Math.min(ownIndex, followerIndex);
            sampledIndex = Math.max(comparedIndex, appliedByAll);
            sampledNanos = now;
        }
    }

    private void reset() {
        term = node.term();
        comparedIndex = 0;
        sampledIndex = 0;
        overdueIndex = 0;
        periodStartIndex = 0;
        reportedIndexes.clear();
    }

    private void startLagPeriodIfDue(long ownIndex, long now) {
        if (periodStartIndex == 0 || now - periodStartNanos >= LAG_PERIOD_NANOS) {
            overdueIndex = periodStartIndex;
            periodStartIndex = ownIndex;
            periodStartNanos = now;
        }
    }

    /**
     * Records the other full voters' progress, and returns the lowest index that they have applied. It leaves out
     * voters that are down, unhealthy or lagging, because the witness's log would grow while it waited for them.
     */
    private long sampleFollowers() {
        reportedIndexes.keySet().removeIf(id -> !node.configuration().isVoter(id));
        long lowest = Long.MAX_VALUE;
        for (Server voter : node.configuration().voters()) {
            MemberId id = voter.id();
            boolean isOtherFullVoter = !voter.isWitness() && !id.equals(node.self());
            if (isOtherFullVoter && node.isResponsive(id) && !health.isKnownUnhealthy(id)) {
                long checkedIndex = health.checkedIndexOf(id);
                long reportedIndex = reportedIndexes.merge(id, checkedIndex, Math::max);
                if (reportedIndex >= overdueIndex) {
                    lowest = Math.min(lowest, checkedIndex);
                }
            }
        }
        return lowest;
    }
}
