package dev.pando.runtime.membership;

import dev.pando.runtime.context.NodeContext;
import java.util.concurrent.CompletableFuture;

/**
 * Ends a failed join without leaving a dead voter behind. The leader promotes a learner that has acknowledged recently,
 * so a learner that simply stopped could still be promoted. Instead it withholds its acknowledgements until that can no
 * longer happen. If it has become a voter by then, it leaves the cluster. Runs on the node's event loop.
 */
final class JoinAbandonment {
    /** One election timeout for the last acknowledgement to expire, and one for a promotion to arrive. */
    private static final int ELECTION_TIMEOUTS = 2;

    private final NodeContext node;
    private final MembershipLifecycle lifecycle;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private int ticksLeft;
    private boolean isLeaving;

    JoinAbandonment(NodeContext node, MembershipLifecycle lifecycle) {
        this.node = node;
        this.lifecycle = lifecycle;
        // A learner is promoted only after it has acknowledged the entry that added it.
        ticksLeft = node.configuration().isLearner(node.self())
                ? ELECTION_TIMEOUTS * node.config().electionTicks()
                : 0;
    }

    /** Completes when the member may stop, also if it could not leave. */
    CompletableFuture<Void> future() {
        return done;
    }

    boolean withholdsAcknowledgements() {
        return !isLeaving && !node.configuration().isVoter(node.self());
    }

    void tick() {
        if (isLeaving) {
            return;
        }
        if (node.configuration().isVoter(node.self())) {
            isLeaving = true;
            lifecycle.leave().whenComplete((left, failure) -> done.complete(null));
        } else if (ticksLeft-- <= 0) {
            done.complete(null);
        }
    }
}
