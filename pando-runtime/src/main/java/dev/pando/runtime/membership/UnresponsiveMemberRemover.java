package dev.pando.runtime.membership;

import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, removes members that have been unresponsive for the configured time and learners that make no
 * progress, one at a time. The Raft core rejects a removal that would lose the quorum. Runs on the node's event loop.
 */
public final class UnresponsiveMemberRemover {
    private final NodeContext node;
    private final ConfigChangeQueue configChanges;

    /** How long a member may be unresponsive before it is removed; 0 disables this. */
    private final long timeoutTicks;

    /** How long a learner may be unresponsive or make no progress before it is removed. */
    private final long learnerTimeoutTicks;

    /** The progress of each learner, tracked while this member leads. */
    private final Map<MemberId, Progress> learners = new TreeMap<>();

    private long currentTick;

    /** A learner's match index, and the tick at which it last made progress. */
    private record Progress(long matchIndex, long sinceTick) {}

    private record Removal(MemberId member, String reason) {}

    private boolean isRequestInFlight;
    private int backoffTicks;
    private String lastRejection = "";

    public UnresponsiveMemberRemover(
            NodeContext node, ConfigChangeQueue configChanges, long timeoutMs, long learnerTimeoutMs) {
        this.node = node;
        this.configChanges = configChanges;
        this.timeoutTicks = timeoutMs / node.config().core().tickMs();
        this.learnerTimeoutTicks = learnerTimeoutMs / node.config().core().tickMs();
    }

    public void tick() {
        currentTick++;
        if (!node.isLeader()) {
            learners.clear();
            return;
        }
        trackLearners();
        if (isRequestInFlight) {
            return;
        }
        if (backoffTicks > 0) {
            backoffTicks--;
            return;
        }
        Removal removal = nextRemoval();
        if (removal != null) {
            isRequestInFlight = true;
            node.log().warn("Removing member {}: it {}.", removal.member().brief(), removal.reason());
            configChanges.reconfigure(
                    new Packet.Reconfigure(
                            node.nextRequestId(), Reconfiguration.of(new Change.Remove(removal.member())), false),
                    this::onResponse);
        }
    }

    /** Counts ticks that were withheld from a quiescent member. */
    public void skip(long ticks) {
        currentTick += ticks;
    }

    /**
     * Returns how many ticks remain until a removal is due, if no member responds; {@code Long.MAX_VALUE} for never.
     *
     * @param skippedTicks the ticks withheld since the last one
     * @param silentTicks for how long the member that failed first has been unresponsive
     */
    public long ticksUntilDue(long skippedTicks, long silentTicks) {
        long ticks = timeoutTicks > 0 ? timeoutTicks - silentTicks : Long.MAX_VALUE;
        for (FollowerStatus follower : node.core().followers()) {
            Progress learner = learners.get(follower.member());
            if (learner != null && follower.matchIndex() < node.core().lastIndex()) {
                ticks = Math.min(ticks, learnerTimeoutTicks - (currentTick + skippedTicks - learner.sinceTick()));
            }
        }
        return ticks;
    }

    private void trackLearners() {
        learners.keySet().removeIf(id -> !node.configuration().isLearner(id));
        for (FollowerStatus follower : node.core().followers()) {
            MemberId id = follower.member();
            if (node.configuration().isLearner(id)) {
                Progress before = learners.get(id);
                boolean isFetching = follower.state() == FollowerStatus.State.SNAPSHOT
                        && follower.silentTicks() < node.config().electionTicks();
                if (before == null || isFetching || before.matchIndex() != follower.matchIndex()) {
                    learners.put(id, new Progress(follower.matchIndex(), currentTick));
                }
            }
        }
    }

    private @Nullable Removal nextRemoval() {
        for (FollowerStatus follower : node.core().followers()) {
            MemberId id = follower.member();
            if (!node.configuration().contains(id)) {
                continue;
            }
            if (node.config().isWitness() && isFullVoter(id)) {
                continue; // the cluster needs whichever full voter returns first
            }
            if (timeoutTicks > 0 && follower.silentTicks() >= timeoutTicks) {
                return new Removal(
                        id,
                        "has not responded for "
                                + timeoutTicks * node.config().core().tickMs() + " ms");
            }
            Progress learner = learners.get(id);
            boolean isBehind = follower.matchIndex() < node.core().lastIndex();
            if (learner != null && isBehind && currentTick - learner.sinceTick() >= learnerTimeoutTicks) {
                return new Removal(
                        id,
                        "joined but made no progress beyond entry " + learner.matchIndex() + " for "
                                + learnerTimeoutTicks * node.config().core().tickMs() + " ms");
            }
        }
        return null;
    }

    private boolean isFullVoter(MemberId id) {
        return node.configuration().isVoter(id) && !node.configuration().isWitness(id);
    }

    private void onResponse(Packet response) {
        isRequestInFlight = false;
        backoffTicks = node.config().electionTicks();
        if (response instanceof Packet.Refused refused
                && !refused.refusal().detail().equals(lastRejection)) {
            lastRejection = refused.refusal().detail();
            node.log().warn("Could not remove an unresponsive member: {}", lastRejection);
        }
    }
}
