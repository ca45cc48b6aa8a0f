package dev.pando.runtime.peer;

import dev.pando.core.Event;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Watches the two connections with one member for data that is crossing a slow link, and reports it to the Raft core
 * as a sign of life. Runs on the node's loop.
 */
final class TransitMonitor {
    private final NodeContext node;
    private final MemberId member;
    private final Watch outbound = new Watch();
    private final Watch inbound = new Watch();

    /** The term in which the member was this one's leader and then campaigned; 0 if there is none. */
    private long steppedDownTerm;

    /** One connection's transfer progress. */
    private final class Watch {
        private @Nullable Connection connection;
        private long progress;

        /** Ticks for which the connection still counts as busy. */
        private int busyTicks;

        /** Returns whether the connection has made progress since the last tick. */
        boolean tick(@Nullable Connection current) {
            long now = current == null ? 0 : current.transferProgress();
            boolean isSame = current != null && current.equals(connection);
            boolean hasAdvanced = isSame && now != progress;
            if (hasAdvanced) {
                busyTicks = node.config().core().transitTicks();
            } else {
                busyTicks = isSame ? Math.max(0, busyTicks - 1) : 0;
            }
            connection = current;
            progress = now;
            return hasAdvanced;
        }
    }

    TransitMonitor(NodeContext node, MemberId member) {
        this.node = node;
        this.member = member;
    }

    /**
     * @param dialled the open connection from this member, if any
     * @param accepted the open connection to this member, if any
     */
    void tick(@Nullable Connection dialled, @Nullable Connection accepted) {
        boolean isOutbound = outbound.tick(dialled);
        boolean isInbound = inbound.tick(accepted);
        // A leader counts only the connection that carries its entries: forwarded appends must not delay a resend.
        boolean counts = node.isLeader()
                ? (dialled == null ? isInbound : isOutbound)
                : (isInbound || isOutbound) && steppedDownTerm != node.term();
        if (counts) {
            node.step(new Event.InTransit(member));
        }
    }

    /** Stops counting a former leader's data, such as snapshot chunks, as contact. That would deny it this vote. */
    void onVoteRequest(Message.VoteRequest request) {
        if (request.term() > node.term() && member.equals(node.core().leader())) {
            steppedDownTerm = node.term();
        }
    }

    /** Whether data was recently crossing a slow link on either connection. */
    boolean isBusy() {
        return outbound.busyTicks > 0 || inbound.busyTicks > 0;
    }

    /** Whether this member's requests may be queued behind data on a slow link. */
    boolean isOutboundBusy() {
        return outbound.busyTicks > 0;
    }
}
