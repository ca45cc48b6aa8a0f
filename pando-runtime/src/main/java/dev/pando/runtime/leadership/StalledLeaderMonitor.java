package dev.pando.runtime.leadership;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.runtime.context.NodeContext;

/**
 * Transfers leadership away from a leader whose disk is stalled while the followers' disks make progress. Such a leader
 * would only delay its callers and accumulate unwritten entries in memory. The leader stays if the followers can't
 * commit without it. Runs on the node's event loop.
 */
public final class StalledLeaderMonitor {
    private final NodeContext node;

    /** The start time of the current disk write, which identifies that write. */
    private long writeStartNanos;

    /**
     * Approximately the last log index when that write began. Any later entry that is committed was made durable by the
     * followers alone.
     */
    private long lastIndexAtWriteStart;

    private long commitIndex;
    private long lastCommitNanos;

    /**
     * The earliest time for the next transfer attempt. The target may need to catch up first, and callers are served
     * between attempts.
     */
    private long nextAttemptNanos;

    /** Whether the transfer has been logged for the current write. */
    private boolean isLogged;

    private boolean isCommitStalled;

    public StalledLeaderMonitor(NodeContext node) {
        this.node = node;
        this.lastCommitNanos = node.loop().nanoTime();
        this.nextAttemptNanos = lastCommitNanos;
    }

    /**
     * Checks for a stalled disk.
     *
     * @param waitedNanos how long the current write has waited for the disk or for disk space; 0 if none is waiting
     * @param startNanos when the current write began
     */
    public void tick(long waitedNanos, long startNanos) {
        long now = node.loop().nanoTime();
        if (node.commitIndex() != commitIndex) {
            commitIndex = node.commitIndex();
            lastCommitNanos = now;
        }
        if (!node.isLeader() || waitedNanos == 0 || startNanos != writeStartNanos) {
            writeStartNanos = startNanos;
            lastIndexAtWriteStart = node.core().lastIndex();
            isLogged = false;
        }
        long timeoutNanos = node.config().electionTimeoutNanos();
        isCommitStalled = node.isLeader()
                && commitIndex < node.core().lastIndex()
                && Math.min(waitedNanos, now - lastCommitNanos)
                        > timeoutNanos; // the followers had enough time to commit
        if (node.isLeader()
                && waitedNanos > timeoutNanos / 2
                && areFollowersProgressing()
                && now - nextAttemptNanos >= 0) {
            nextAttemptNanos = now + 2 * timeoutNanos; // an attempt takes at most one timeout
            transferLeadership();
        }
    }

    /**
     * Whether the followers commit without this member. A leader that is too far behind accepts no new entries, so its
     * durable index is compared instead.
     */
    private boolean areFollowersProgressing() {
        return commitIndex > lastIndexAtWriteStart
                || (node.isFarBehind() && commitIndex > node.core().durableIndex());
    }

    private void transferLeadership() {
        if (!isLogged) {
            node.log()
                    .info("Transferring leadership: this member's disk is stalled while the followers make progress.");
        }
        boolean isFirst = !isLogged;
        isLogged = true;
        node.request(id -> new Event.Transfer(id, null), outcome -> onOutcome(outcome, isFirst));
    }

    /** Whether commits are stalled because the followers can't form a quorum without this leader's disk. */
    public boolean isCommitStalled() {
        return isCommitStalled;
    }

    private void onOutcome(Outcome outcome, boolean isFirst) {
        if (isFirst && outcome instanceof Outcome.Refused refused) {
            node.log().info("The leadership transfer was rejected: {}", refused.detail());
        }
    }
}
