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
        Server self = new Server(node.self(), node.advertised(), node.config().isWitness());
        if (attempts % 2 == 1) {
            int highestLevel = levels.highest();
            leaderRequests.handle(
                    new Packet.Join(node.nextRequestId(), self, false, null, highestLevel, false), this::onResponse);
        } else {
            // The leader may have moved too, so that neither can reach the other. Other members know its address.
            leaderRequests.joinThroughAnyMember(self, attempts / 2, this::onResponse);
        }
    }

    private void onResponse(Packet response) {
        isRequestInFlight = false;
        boolean isRejected = response instanceof Packet.Refused refused && isRejection(refused.refusal());
        backoffTicks =
                isRejected ? node.config().electionTicks() : node.config().electionTicks() / 4;
    }

    /** Returns whether the update was rejected, as opposed to no leader being available. Logs each new reason once. */
    private boolean isRejection(Packet.Refusal rejection) {
        boolean isLeaderMissing =
                rejection.code() == Packet.Refusal.Code.NO_LEADER || rejection.code() == Packet.Refusal.Code.NOT_LEADER;
        if (!isLeaderMissing && !rejection.detail().equals(lastRejection)) {
            lastRejection = rejection.detail();
            node.log()
                    .warn("The cluster has not yet accepted the new address {}: {}", node.advertised(), lastRejection);
        }
        return !isLeaderMissing;
    }
}
