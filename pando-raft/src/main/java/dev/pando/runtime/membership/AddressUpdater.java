package dev.pando.runtime.membership;

import dev.pando.core.membership.Server;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.transport.Packet;

/**
 * Asks the leader to update this member's address when the configuration lists a different one. Retries until the
 * update succeeds, alternating between asking the leader directly and through other members. Runs on the node's event
 * loop.
 */
public final class AddressUpdater {
    private final NodeContext node;
    private final MembershipLifecycle lifecycle;
    private final ProtocolLevelManager levels;
    private final LeaderRequests leaderRequests;
    private boolean isRequestInFlight;
    private int backoffTicks;
    private String lastRejection = "";

    /** The number of requests sent. */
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
        if (isRequestInFlight || lifecycle.isAddressCurrent()) {
            return;
        }
        if (backoffTicks > 0) {
            backoffTicks--;
            return;
        }
        isRequestInFlight = true;
        attempts++;
        Server here = new Server(node.self(), node.advertised());
        if (attempts % 2 == 1) {
            int highestLevel = levels.highest();
            leaderRequests.handle(
                    new Packet.Join(node.nextRequestId(), here, false, null, highestLevel, false), this::onResponse);
        } else {
            // The leader may have moved too, so that neither can reach the other. Other members know its address.
            leaderRequests.joinThroughAnybody(here, attempts / 2, this::onResponse);
        }
    }

    private void onResponse(Packet answer) {
        isRequestInFlight = false;
        boolean isRefused = answer instanceof Packet.Refused refused && isRefused(refused.refusal());
        backoffTicks = isRefused ? node.config().electionTicks() : node.config().electionTicks() / 4;
    }

    /** Returns whether the update was rejected, as opposed to no leader being available. Logs each new reason once. */
    private boolean isRefused(Packet.Refusal refusal) {
        boolean isWait =
                refusal.code() == Packet.Refusal.Code.NO_LEADER || refusal.code() == Packet.Refusal.Code.NOT_LEADER;
        if (!isWait && !refusal.detail().equals(lastRejection)) {
            lastRejection = refusal.detail();
            node.log()
                    .warn("The cluster has not yet accepted the new address {}: {}", node.advertised(), lastRejection);
        }
        return !isWait;
    }
}
