package dev.pando.runtime.health;

import dev.pando.core.membership.Server;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.runtime.context.NodeContext;

/**
 * Rejects commands once a halt on all voters has let the log reach its limit. No voter can take a snapshot then, so the
 * log would fill the disks, and leave no space for the skip that ends the halt. Runs on the node's event loop.
 */
public final class HaltLimit {
    public static final String MESSAGE = RejectionMarks.HALT_LIMIT
            + ", because a halted state machine prevents snapshots. Commands are rejected until the halt ends: deploy"
            + " a fix, retire the state machine, or skip the failing command if the cluster's status offers that.";

    /** For how many election timeouts past the limit a leader waits for a healthy voter to take over. */
    private static final int TRANSFER_TIMEOUTS = 10;

    private final NodeContext node;
    private final ClusterHealth health;

    private final SkipCheck skips;

    /** When this leader reached the limit: in which term, after which earlier halt, and at what time. */
    private long reachedTerm;

    private long reachedAfterIndex;
    private long reachedNanos;

    public HaltLimit(NodeContext node, ClusterHealth health, SkipCheck skips) {
        this.skips = skips;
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
        if (skips.hasUnapplied() || own.index() < node.core().configuration().index()) {
            return false; // an unapplied skip or retirement may end the halt
        } else if (node.isLeader()) {
            return health.isLogAtLimit() && !mayTransferSoon(own);
        }
        HealthReport leader = own.isHalted() || !node.configuration().isVoter(node.self()) ? health.ofLeader() : null;
        return leader != null && leader.isLogAtLimit() && leader.checkedIndex() >= own.resumedIndex();
    }

    private boolean mayTransferSoon(MachineHealth.Progress own) {
        long now = node.loop().nanoTime();
        if (reachedTerm != node.term() || reachedAfterIndex != own.resumedIndex()) {
            reachedTerm = node.term();
            reachedAfterIndex = own.resumedIndex();
            reachedNanos = now;
        }
        return now - reachedNanos < TRANSFER_TIMEOUTS * node.config().electionTimeoutNanos() && mayHaveHealthyVoter();
    }

    private boolean mayHaveHealthyVoter() {
        for (Server voter : node.configuration().voters()) {
            if (!voter.id().equals(node.self())
                    && !voter.isWitness()
                    && node.isResponsive(voter.id())
                    && health.stateOf(voter.id()).equals(ClusterHealth.OK)) {
                return true;
            }
        }
        return false;
    }
}
