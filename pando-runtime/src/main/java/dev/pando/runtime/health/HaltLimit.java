package dev.pando.runtime.health;

import dev.pando.core.membership.Server;
import dev.pando.internal.format.MemberState;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.runtime.context.NodeContext;

/**
 * A state machine that fails on an entry halts, and its member can then take no snapshots. If that happens on all
 * voters, the log would fill the disks, and leave no space for the operator's request to skip the entry. This class
 * therefore decides that commands are rejected once the log has reached a limit. Runs on the node's event loop.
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

    // The term and the end of the previous halt identify the halt during which this leader reached the limit.
    private long reachedTerm;
    private long reachedAfterIndex;

    /** When this leader reached the limit. */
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

    /**
     * Returns whether commands are rejected. On a leader at the limit, the first call starts the wait for a transfer.
     */
    public boolean isReached() {
        MachineHealth.Progress own = health.progress();
        if (skips.hasUnapplied() || own.index() < node.core().configuration().index()) {
            return false; // an unapplied skip, or a configuration that retires the state machine, may end the halt
        }
        if (!node.isLeader()) {
            return isReportedByLeader(own);
        }
        if (!health.isLogAtLimit()) {
            return false;
        }
        recordFirstReached(own);
        return !mayTransferSoon();
    }

    private boolean isReportedByLeader(MachineHealth.Progress own) {
        if (!own.isHalted() && node.configuration().isVoter(node.self())) {
            return false; // this voter is not halted, so it can take over
        }
        HealthReport leader = health.ofLeader();
        if (leader == null) {
            return false;
        }
        boolean predatesEndOfHalt = leader.checkedIndex() < own.resumedIndex();
        return leader.isLogAtLimit() && !predatesEndOfHalt;
    }

    private void recordFirstReached(MachineHealth.Progress own) {
        if (reachedTerm != node.term() || reachedAfterIndex != own.resumedIndex()) {
            reachedTerm = node.term();
            reachedAfterIndex = own.resumedIndex();
            reachedNanos = node.loop().nanoTime();
        }
    }

    private boolean mayTransferSoon() {
        long waitedNanos = node.loop().nanoTime() - reachedNanos;
        return waitedNanos < TRANSFER_TIMEOUTS * node.config().electionTimeoutNanos() && mayHaveHealthyVoter();
    }

    public boolean mayHaveHealthyVoter() {
        for (Server voter : node.configuration().voters()) {
            boolean isOtherFullVoter = !voter.id().equals(node.self()) && !voter.isWitness();
            if (isOtherFullVoter && node.isResponsive(voter.id()) && health.stateOf(voter.id()) == MemberState.OK) {
                return true;
            }
        }
        return false;
    }
}
