package dev.pando.runtime.context;

import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.function.Consumer;

/** Processes requests that only the leader can answer: locally on the leader, otherwise by forwarding them. */
public interface LeaderRequests {
    /** Processes a request. The reply carries the request's id. */
    void handle(Packet request, Consumer<Packet> reply);

    /** Sends a join request to another member, chosen by the turn, for when no leader can be reached directly. */
    void joinThroughAnyMember(Server server, int turn, Consumer<Packet> reply);
}
