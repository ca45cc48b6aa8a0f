package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;

/**
 * Records one event when the member loses its leader or quorum, and one when it has both again. A leadership transfer
 * and a start also pass through a moment without a leader; those are reported only if they last. Runs on the node's
 * loop.
 */
public final class AvailabilityMonitor {
    /** How many election timeouts a planned change of leader may take. */
    private static final int TRANSFER_TIMEOUTS = 2;

    /** How many election timeouts a member that has just started may wait for the others. */
    private static final int START_TIMEOUTS = 10;

    private static final long NEVER = -1;

    private final NodeContext node;
    private final NodeMonitor monitor;

    /** The term in which the cluster last could commit, or {@link #NEVER}. */
    private long availableTerm = NEVER;

    private boolean wasLeader;
    private long unavailableTicks;
    private boolean isReported;

    public AvailabilityMonitor(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
    }

    /** @param obstacle why the cluster cannot commit; empty if it can */
    public void tick(String obstacle) {
        if (obstacle.isEmpty()) {
            available();
        } else if (availableTerm != NEVER || node.configuration().contains(node.self())) { // a join reports by itself
            unavailable(obstacle);
        }
    }

    /** Reports a lost leader between ticks, because its successor may be elected before the next one. */
    public void onLeaderSuspected(String obstacle) {
        if (unavailableTicks == 0) {
            tick(obstacle);
        }
    }

    /** Notes that the cluster can commit, because a transfer may begin before the member's first tick. */
    public void onCanCommit() {
        if (availableTerm == NEVER) {
            availableTerm = node.term();
        }
    }

    /** Returns whether the member, if it has no leader now, is in a planned change of leader that is not overdue. */
    public boolean isChangingLeader() {
        return availableTerm != NEVER && !isReported && graceTimeouts() > 0;
    }

    private void available() {
        if (isReported) {
            MemberId leader = node.core().leader();
            monitor.record(
                    MemberEvent.Kind.AVAILABLE,
                    leader,
                    "The cluster can commit again" + (leader == null ? "" : ", under leader " + leader.brief())
                            + ". This member noticed the outage "
                            + unavailableTicks * node.config().core().tickMs() + " ms ago.");
        }
        isReported = false;
        unavailableTicks = 0;
        availableTerm = node.term();
        wasLeader = node.isLeader();
    }

    private void unavailable(String obstacle) {
        unavailableTicks++;
        if (!isReported
                && unavailableTicks > (long) graceTimeouts() * node.config().electionTicks()) {
            isReported = true;
            monitor.record(
                    MemberEvent.Kind.UNAVAILABLE,
                    null,
                    "This member has lost the leader or the quorum, so its appends are blocked. " + obstacle);
        }
    }

    /** A transfer begins with a new term, whereas a failure is noticed within the old one. */
    private int graceTimeouts() {
        if (availableTerm == NEVER) {
            return START_TIMEOUTS;
        }
        boolean isDemoted = wasLeader && !node.configuration().isVoter(node.self());
        return node.term() != availableTerm || isDemoted ? TRANSFER_TIMEOUTS : 0;
    }
}
