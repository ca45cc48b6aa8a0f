package dev.pando.runtime.health;

import dev.pando.core.FollowerStatus;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Packet.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from appending a request to skip an entry that a voter has applied, and may have acknowledged. Runs on
 * the node's event loop.
 */
public final class SkipCheck {
    private static final Refusal UNDECIDED = Rejections.busy("Not all voters have reached the entry to skip; retry.");

    private final NodeContext node;
    private final ClusterHealth health;

    /** The index up to which this leader's log may hold skip requests, and the term for which that is known. */
    private long requestIndex;

    private long term;

    public SkipCheck(NodeContext node, ClusterHealth health) {
        this.node = node;
        this.health = health;
    }

    /** Returns null if the request may be appended. */
    public @Nullable Refusal check(long target) {
        if (term != node.term()) {
            appended();
        }
        MachineHealth own = health.machines();
        if (hasUnapplied() || health.progress().index() < Math.min(target, node.commitIndex())) {
            return own == null ? null : UNDECIDED;
        } else if (own == null || own.isSkipped(target)) {
            return null;
        } else if (own.whyNotSkippable(target) != null) {
            return rejection("the leader", target);
        }
        Refusal result = null;
        for (FollowerStatus follower : node.core().followers()) {
            if (node.configuration().isVoter(follower.member())
                    && node.isResponsive(follower.member())
                    && follower.matchIndex() >= target) {
                HealthReport report = health.await(
                        follower.member(),
                        target,
                        node.loop().nanoTime() - node.config().electionTimeoutNanos());
                if (report == null) {
                    result = UNDECIDED;
                } else if (report.problem() == null && report.checkedIndex() != Long.MAX_VALUE) {
                    return rejection("member " + follower.member().brief(), target);
                }
            }
        }
        return result;
    }

    /** Notes that the log now ends with a skip request. */
    public void appended() {
        requestIndex = node.core().lastIndex();
        term = node.term();
    }

    /** The caller of such a request may get its response before this leader has applied it. */
    boolean hasUnapplied() {
        return term == node.term() && health.progress().index() < requestIndex;
    }

    private static Refusal rejection(String member, long target) {
        return Rejections.invalid("Nothing was skipped, because " + member + " has passed entry " + target
                + ". Fix the cause on the halted members, and restart them.");
    }
}
