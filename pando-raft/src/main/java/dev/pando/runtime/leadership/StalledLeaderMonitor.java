package dev.pando.runtime.leadership;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.runtime.context.NodeContext;

/**
 * Has a leader hand leadership over whose disk makes no progress while the others' do (D7): it would only hold its callers up, and keep in
 * memory what it can't write. Where nobody gets on without it, it stays. Owned by the node's loop.
 */
public final class StalledLeaderMonitor {
    private final NodeContext node;

    /** When the disk was asked for what it is at: which write it is. */
    private long sinceNanos;

    /** The last entry then, nearly. What is committed after it, the others have made durable since, alone. */
    private long lastIndexThen;

    private long commitIndex;
    private long committedNanos;

    /** Before that leadership is not handed over again: whoever gets it may have to catch up first, and callers are served in between. */
    private long againNanos;

    /** That it is handed over has been said of this write. */
    private boolean isTold;

    private boolean isNeeded;

    public StalledLeaderMonitor(NodeContext node) {
        this.node = node;
        this.committedNanos = node.loop().nanoTime();
        this.againNanos = committedNanos;
    }

    /**
     * @param nanos for how long the disk has been waited for, or room on it; 0 where it is not
     * @param since when it was asked for what it is at
     */
    public void tick(long nanos, long since) {
        long now = node.loop().nanoTime();
        if (node.commitIndex() != commitIndex) {
            commitIndex = node.commitIndex();
            committedNanos = now;
        }
        if (!node.leads() || nanos == 0 || since != sinceNanos) {
            sinceNanos = since;
            lastIndexThen = node.core().lastIndex();
            isTold = false;
        }
        long timeout = node.electionTimeoutNanos();
        isNeeded = node.leads()
                && commitIndex < node.core().lastIndex()
                && Math.min(nanos, now - committedNanos) > timeout; // time enough for the others
        if (node.leads() && nanos > timeout / 2 && doOthersGetOn() && now - againNanos >= 0) {
            againNanos = now + 2 * timeout; // an attempt takes one at most
            handOver();
        }
    }

    /** Where this member is so far behind that it takes nothing new, there is nothing new to tell by. */
    private boolean doOthersGetOn() {
        return commitIndex > lastIndexThen
                || (node.isFarBehind() && commitIndex > node.core().durableIndex());
    }

    private void handOver() {
        if (!isTold) {
            node.log().info("Leadership is handed over: this member's disk makes no progress, and the others' do.");
        }
        boolean isFirst = !isTold;
        isTold = true;
        node.ask(id -> new Event.Transfer(id, null), outcome -> answered(outcome, isFirst));
    }

    /** Whether the others have not got on without it. */
    public boolean isNeeded() {
        return isNeeded;
    }

    private void answered(Outcome outcome, boolean isFirst) {
        if (isFirst && outcome instanceof Outcome.Refused refused) {
            node.log().info("Leadership is not handed over: {}", refused.detail());
        }
    }
}
