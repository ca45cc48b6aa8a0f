package dev.pando.runtime.repair;

import dev.pando.CompactionPolicy;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes a full leader's {@link WitnessOffer}. A witness cannot judge a snapshot, so the leader offers none while it is
 * halted, and approves none while a voter contradicts its results. Runs on the node's event loop.
 */
public final class WitnessSource {
    /** Allows for a round of the divergence check on each of two members, and for the packet between them. */
    private static final long COMPARISON_NANOS = 2_500_000_000L;

    /** A voter counts as lagging once it is between one and two of these periods behind the leader. */
    private static final long LAG_PERIOD_NANOS = 10_000_000_000L;

    private final NodeContext node;
    private final NodeResources resources;
    private final ClusterHealth health;
    private final @Nullable StateMachineRunner machines;
    private final @Nullable StateRepair repair;

    /** The highest index that each voter has reported. Reports expire on a busy link, which alone shows no lag. */
    private final Map<MemberId, Long> reportedIndexes = new TreeMap<>();

    /** The term to which the indexes below belong; 0 after a halt or dispute. */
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
            @Nullable StateRepair repair) {
        this.node = node;
        this.resources = resources;
        this.health = health;
        this.machines = machines;
        this.repair = repair;
    }

    /** Adds the offer, if there is one, to the metrics of this member's status. */
    public void addMetrics(Map<String, Long> metrics) {
        if (!node.isLeader()
                || node.config().isWitness()
                || node.configuration().servers().stream().noneMatch(Server::isWitness)) {
            return;
        }
        long baseIndex = node.core().baseIndex();
        if (machines == null || repair == null) {
            new WitnessOffer(resources.snapshotIndex(), node.appliedIndex(), baseIndex).addTo(metrics);
        } else if (health.halt() != null || machines.isRestoring() || machines.isSnapshotWrong()) {
            term = 0;
        } else {
            if (repair.isDisputed()) {
                term = 0;
                comparedIndex = 0;
            } else {
                advance(machines.progress().index());
            }
            boolean keepsLog = node.config().options().compaction().equals(CompactionPolicy.never());
            long maxBaseIndex = machines.canSnapshot() && !keepsLog ? WitnessOffer.ANY_BASE : baseIndex;
            new WitnessOffer(resources.snapshotIndex(), comparedIndex, maxBaseIndex).addTo(metrics);
        }
    }

    private void advance(long ownIndex) {
        long now = node.loop().nanoTime();
        if (term != node.term()) {
            term = node.term();
            comparedIndex = 0;
            sampledIndex = 0;
            overdueIndex = 0;
            periodStartIndex = 0;
            reportedIndexes.clear();
        }
        if (periodStartIndex == 0 || now - periodStartNanos >= LAG_PERIOD_NANOS) {
            overdueIndex = periodStartIndex;
            periodStartIndex = ownIndex;
            periodStartNanos = now;
        }
        if (now - sampledNanos >= COMPARISON_NANOS) {
            comparedIndex = sampledIndex;
        }
        if (sampledIndex == comparedIndex) {
            sampledIndex = Math.max(comparedIndex, Math.min(ownIndex, lowestFollowerIndex()));
            sampledNanos = now;
        }
    }

    /** Leaves out the voters that are down, unhealthy or lagging, because the witness's log would grow meanwhile. */
    private long lowestFollowerIndex() {
        reportedIndexes.keySet().removeIf(id -> !node.configuration().isVoter(id));
        long lowest = Long.MAX_VALUE;
        for (Server voter : node.configuration().voters()) {
            MemberId id = voter.id();
            if (!voter.isWitness()
                    && !id.equals(node.self())
                    && node.isResponsive(id)
                    && !health.isKnownUnhealthy(id)) {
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
