package dev.pando.runtime.membership;

import dev.pando.core.membership.Server;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.transport.Packet;

/**
 * Where the cluster knows this member at another address than the one where it is now: asks the leader to note that, itself and
 * through others in turn, again and again until it has. Owned by the node's loop.
 */
public final class AddressUpdater {
    private final NodeContext node;
    private final MembershipLifecycle lifecycle;
    private final ProtocolLevelManager levels;
    private final LeaderRequests leaderRequests;
    private boolean isAsking;
    private int pauseTicks;
    private String complaint = "";

    /** How often it has asked. */
    private int attempts;

    public AddressUpdater(
            NodeContext node,
            MembershipLifecycle lifecycle,
            ProtocolLevelManager levels,
            LeaderRequests leaderRequests) {
        this.lifecycle = lifecycle;
        this.levels = levels;
        this.leaderRequests = leaderRequests;
        this.node = node;
    }

    public void tick() {
        if (isAsking || lifecycle.isWhereItIsKnown()) {
            return;
        }
        if (pauseTicks > 0) {
            pauseTicks--;
            return;
        }
        isAsking = true;
        attempts++;
        Server here = new Server(node.self(), node.advertised());
        if (attempts % 2 == 1) {
            int highestLevel = levels.highest();
            leaderRequests.handle(
                    new Packet.Join(node.nextRequestId(), here, false, null, highestLevel, false), this::answered);
        } else {
            // The leader may have moved too, and neither reach this member nor be reached: others know where it is.
            leaderRequests.joinThroughAnybody(here, attempts / 2, this::answered);
        }
    }

    private void answered(Packet answer) {
        isAsking = false;
        boolean isRefused = answer instanceof Packet.Refused refused && isRefused(refused.refusal());
        pauseTicks = isRefused ? node.electionTicks() : node.electionTicks() / 4;
    }

    /** That nobody leads is no refusal. Each is logged once. */
    private boolean isRefused(Packet.Refusal refusal) {
        boolean isWait =
                refusal.code() == Packet.Refusal.Code.NO_LEADER || refusal.code() == Packet.Refusal.Code.NOT_LEADER;
        if (!isWait && !refusal.detail().equals(complaint)) {
            complaint = refusal.detail();
            node.log().warn("The new address {} is not noted yet: {}", node.advertised(), complaint);
        }
        return !isWait;
    }
}
