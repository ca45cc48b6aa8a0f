package dev.pando.runtime.context;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Processes requests that only the leader can serve, such as ReadIndex and membership changes: locally on the leader,
 * otherwise by forwarding them. Called on the node's loop.
 */
public interface LeaderRequests {
    /** Processes a request. The reply carries the request's id. */
    void handle(Packet request, Consumer<Packet> reply);

    /** Sends a request to one member, with an id of this member's. The reply carries {@code requestId}. */
    void sendTo(MemberId member, long requestId, LongFunction<Packet> request, Consumer<Packet> reply);

    /** Sends a join request to the connected member that {@code turn} selects, for when the leader is unreachable. */
    void joinThroughAnyMember(Server server, int turn, Consumer<Packet> reply);
}
