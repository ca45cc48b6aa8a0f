package dev.pando.runtime.membership;

import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Removes this member from its cluster gracefully: finishes the accepted calls, transfers leadership, and then
 * requests its removal, retrying until the removal commits. Runs on the node's event loop.
 */
final class LeaveProcedure {
    private final NodeContext node;
    private final MembershipLifecycle lifecycle;
    private final MemberSession memberSession;
    private final WindDown windDown;
    private final LeaderRequests leaderRequests;
    private final CompletableFuture<Void> future = new CompletableFuture<>();

    /** The procedure times out once this falls below 0. */
    private long ticksLeft;

    /** Completes when the accepted calls have finished; null until the member rejects new ones. */
    private @Nullable CompletableFuture<Void> calls;

    private boolean drained;
    private boolean isRequestInFlight;
    private boolean isFinished;

    /** Limits the time spent on leadership transfer. After that, the leader removes itself (§4.2.2). */
    private int transferTicksLeft;

    private @Nullable String lastRejection;

    LeaveProcedure(
            NodeContext node,
            MembershipLifecycle lifecycle,
            MemberSession memberSession,
            WindDown windDown,
            LeaderRequests leaderRequests,
            long timeoutTicks) {
        this.node = node;
        this.lifecycle = lifecycle;
        this.memberSession = memberSession;
        this.windDown = windDown;
        this.leaderRequests = leaderRequests;
        this.ticksLeft = timeoutTicks;
        this.transferTicksLeft = 2 * node.config().electionTicks();
    }

    CompletableFuture<Void> future() {
        return future;
    }

    void tick() {
        if (isFinished) {
            return;
        }
        if (--ticksLeft < 0) {
            fail(new OutcomeUnknownException("Timed out leaving the cluster; the member keeps running. "
                    + (lastRejection == null ? "Calls made through this member were still pending." : lastRejection)
                    + " Retry the request to leave."));
            return;
        }
        proceed();
    }

    void removed() {
        isFinished = true;
    }

    void proceed() {
        if (isFinished || isRequestInFlight || node.isStopped()) {
            return;
        }
        if (node.configuration().voters().size() == 1 && node.configuration().isLastingVoter(node.self())) {
            fail(new NotDoneException(
                    "The last voter cannot leave its cluster, because the log would be lost. Stop it instead."));
            return;
        }
        if (isLastFullVoter()) {
            fail(new NotDoneException("The last full voter cannot leave its cluster, because witnesses cannot serve"
                    + " the application. Stop it instead, or first have another full member join."));
            return;
        }
        if (calls == null) {
            calls = windDown.begin("The member is leaving its cluster.");
            CompletableFuture<?> unused = calls.thenRun(this::proceed);
            return;
        }
        drained |= calls.isDone() && memberSession.isIdle();
        if (!drained) {
            return;
        }
        if (node.isLeader() && transferTicksLeft > 0) {
            if (transferTicksLeft-- % node.config().electionTicks() == 0) {
                node.transferLeadership(/* target= */ null, outcome -> {});
            }
            return;
        }
        isRequestInFlight = true;
        lifecycle.removalRequested();
        Reconfiguration removal = Reconfiguration.of(new Change.Remove(node.self()));
        leaderRequests.handle(new Packet.Reconfigure(node.nextRequestId(), removal, false), this::onResponse);
    }

    private boolean isLastFullVoter() {
        return node.configuration().isLastingVoter(node.self())
                && !node.configuration().without(node.self()).hasFullVoter();
    }

    private void onResponse(Packet response) {
        isRequestInFlight = false;
        if (isFinished) {
            return;
        }
        if (response instanceof Packet.Reconfigured) {
            isFinished = true;
            lifecycle.left();
        } else if (response instanceof Packet.Refused refused) {
            lastRejection = refused.refusal().detail();
            if (refused.refusal().code() == Packet.Refusal.Code.INVALID) {
                fail(new NotDoneException("The member can't leave: " + lastRejection));
            }
        }
    }

    private void fail(RaftException cause) {
        isFinished = true;
        lifecycle.leaveFailed(this, cause);
    }
}
