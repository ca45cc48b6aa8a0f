package dev.pando.runtime.repair;

import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.divergence.DivergenceDetector;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.transport.Packet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Members compare their state machines' results. A member that a majority contradicts is <em>outvoted</em>: its state
 * is wrong, and it needs another member's snapshot. This class arranges that through status metrics. The member states
 * which index it needs, a healthy leader takes that snapshot, and {@link HaltedCompaction} copies it.
 *
 * <p>A member is <em>disputed</em> while a voter contradicts its results and has not admitted to a wrong state. No
 * state is copied from a disputed leader, because the copy could overwrite the correct state. Runs on the node's event
 * loop.
 */
public final class StateRepair {
    private static final String NEEDED_SNAPSHOT = "health.neededSnapshot";
    private static final String WRONG_STATE = "health.wrongState";
    private static final String OUTVOTED = "health.outvoted";
    private static final String DISPUTED = "health.disputed";
    private static final String SUSPECT_INDEX = "health.suspectIndex";

    /** Limits the attempts of a leader whose snapshots fail. */
    private static final long RETRY_NANOS = 5_000_000_000L;

    private final NodeContext node;
    private final StatusPoller poller;
    private final StateMachineRunner machines;
    private final DivergenceDetector divergence;

    private long retryAtNanos;

    /** The end of the log when this member last saw a dispute. A witness's snapshot up to there may be wrong. */
    private long suspectIndex;

    public StateRepair(
            NodeContext node, StatusPoller poller, StateMachineRunner machines, DivergenceDetector divergence) {
        this.node = node;
        this.poller = poller;
        this.machines = machines;
        this.divergence = divergence;
        this.retryAtNanos = node.loop().nanoTime();
    }

    /** Adds this member's part in a repair to the metrics of its status. */
    public void addMetrics(Map<String, Long> metrics) {
        long neededIndex = machines.neededSnapshotIndex();
        if (neededIndex != 0) {
            metrics.put(NEEDED_SNAPSHOT, neededIndex);
        }
        if (machines.isSnapshotWrong()) {
            metrics.put(WRONG_STATE, 1L);
        }
        if (divergence.wasOutvoted()) {
            metrics.put(OUTVOTED, 1L);
        }
        if (node.isLeader() && isDisputed()) {
            metrics.put(DISPUTED, 1L);
        }
        if (isDisputed()) {
            suspectIndex = node.core().lastIndex();
        }
        if (suspectIndex != 0) {
            metrics.put(SUSPECT_INDEX, suspectIndex);
        }
    }

    /** Returns the index up to which the sender of a status distrusts the snapshots of witnesses; 0 if it has none. */
    static long suspectIndex(Packet.@Nullable StatusReply status) {
        return metric(status, SUSPECT_INDEX);
    }

    /** Takes the snapshot that a follower's new status asks for. */
    public void onStatusOf(MemberId follower) {
        long neededIndex = metric(poller.of(follower), NEEDED_SNAPSHOT);
        long now = node.loop().nanoTime();
        if (neededIndex == 0 || !node.isLeader()) {
            return;
        }
        boolean isBackingOff = now - retryAtNanos < 0;
        if (isBackingOff || !machines.canSnapshot() || isDisputed()) {
            return;
        }
        if (node.core().lastIndex() + 1 == neededIndex) {
            node.propose(Proposal.noop()); // an idle log would never reach the index
        }
        boolean isRequested = machines.snapshots().request(neededIndex);
        if (isRequested) {
            retryAtNanos = now + RETRY_NANOS;
        }
    }

    /** Returns whether this member may copy the leader's snapshot. */
    public boolean mayCopy() {
        boolean replacesState = machines.isSnapshotWrong() || machines.neededSnapshotIndex() != 0;
        return !replacesState || !isDisputed(poller.ofLeader());
    }

    /** Returns whether the sender of a status has diverged since it started, and so is likely to diverge again. */
    public static boolean wasOutvoted(Packet.@Nullable StatusReply status) {
        return metric(status, OUTVOTED) != 0;
    }

    /** Returns whether the sender of a status is a leader that a voter contradicts. */
    static boolean isDisputed(Packet.@Nullable StatusReply status) {
        return metric(status, DISPUTED) != 0;
    }

    /** Returns whether this member is disputed. */
    boolean isDisputed() {
        return divergence.contradicting().stream().anyMatch(this::isVoterThatMayBeRight);
    }

    private boolean isVoterThatMayBeRight(MemberId member) {
        return node.configuration().isVoter(member) && metric(poller.of(member), WRONG_STATE) == 0;
    }

    /** Returns 0 if there is no status, or it lacks the metric. */
    private static long metric(Packet.@Nullable StatusReply status, String name) {
        return status == null ? 0 : status.vitals().figures().getOrDefault(name, 0L);
    }
}
