package dev.pando.runtime.context;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;

/**
 * The connections to the other members, for components that do not depend on the {@code peer} package.
 * {@code PeerConnections} implements it. Called on the node's event loop.
 */
public interface PeerLinks {
    /** Sends over the connection that this member opened to another. Returns false if the packet was not accepted. */
    boolean send(MemberId to, Packet packet);

    /** Returns whether the connection that this member opened to another is open. */
    boolean isOpen(MemberId member);

    /** Returns whether data was recently crossing a slow link to or from a member. */
    boolean isInTransit(MemberId member);

    /** Returns whether this member's requests to another may be queued behind data that is crossing a slow link. */
    boolean isOutboundBusy(MemberId member);
}
