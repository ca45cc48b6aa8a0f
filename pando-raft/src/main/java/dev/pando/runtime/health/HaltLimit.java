package dev.pando.runtime.health;

import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.OperatorEntries;

/**
 * Rejects commands once a halt on all voters has let the log reach its limit. No voter can take a snapshot then, so the
 * log would fill the disks, and leave no space for the skip that ends the halt. Runs on the node's event loop.
 */
public final class HaltLimit {
    public static final String MESSAGE =
            "The log has reached its size limit, because a halted state machine prevents snapshots."
                    + " Commands are rejected until the halt ends: deploy a fix, skip the failing command, or retire the state"
                    + " machine. The cluster's status names it.";

    private final NodeContext node;
    private final ClusterHealth health;

    /** The index of the last skip request that this member appended as the leader. */
    private long skipIndex;

    public HaltLimit(NodeContext node, ClusterHealth health) {
        this.node = node;
        this.health = health;
    }

    /** Returns whether a command for this state machine must be rejected. Skip requests never are. */
    public boolean rejects(int machine) {
        return machine != OperatorEntries.MACHINE && isReached();
    }

    /** A follower relies on its leader's report, but not on one from before the end of its own halt. */
    public boolean isReached() {
        MachineHealth.Progress own = health.progress();
        if (!own.isHalted()
                || own.index() < Math.max(skipIndex, node.core().configuration().index())) {
            return false; // an unapplied skip or retirement may end the halt
        } else if (node.isLeader()) {
            return health.isLogAtLimit() && !mayHaveHealthyVoter();
        }
        HealthReport leader = health.ofLeader();
        return leader != null && leader.isLogAtLimit();
    }

    /** Notes that the log now ends with a skip request, whose caller may get its response before this leader applies it. */
    public void skipAppended() {
        skipIndex = node.core().lastIndex();
    }

    private boolean mayHaveHealthyVoter() {
        for (Server voter : node.configuration().voters()) {
            if (!voter.id().equals(node.self())
                    && node.isResponsive(voter.id())
                    && health.stateOf(voter.id()).equals(ClusterHealth.OK)) {
                return true;
            }
        }
        return false;
    }
}
