package dev.pando.testkit.world;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.List;

/** Sends raw requests to a member over one connection, and collects the responses. */
final class Requester implements ConnectionHandler {
    private final List<Packet> requests;
    private final List<Packet> responses = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private final List<Packet.StatusReply> statuses = new ArrayList<>();
    private boolean closed;

    private Requester(List<Packet> requests) {
        this.requests = requests;
    }

    /** Connects as a client from the host {@code own}. */
    static Requester sendFrom(SimulatedMachine own, SimulatedMachine member, Packet... requests) {
        return sendFrom(
                own, Hello.client(SimulatedCluster.member(member).status().cluster()), member, requests);
    }

    /** Connects with the identity in {@code hello}. */
    static Requester sendFrom(SimulatedMachine own, Hello hello, SimulatedMachine member, Packet... requests) {
        Requester requester = new Requester(List.of(requests));
        own.startClient((loop, transport) -> transport.connect(member.address(), hello, requester));
        return requester;
    }

    /** Sends a further request, once the connection is open. */
    void send(Packet request) {
        connections.get(0).send(0, request);
    }

    List<Packet> responses() {
        return responses;
    }

    List<Packet.StatusReply> statuses() {
        return statuses;
    }

    /** Whether the connection has been closed. */
    boolean isClosed() {
        return closed;
    }

    @Override
    public void opened(Connection connection, Verdict.Welcome welcome) {
        connections.add(connection);
        requests.forEach(request -> connection.send(0, request));
    }

    @Override
    public void received(Connection connection, long group, Packet packet) {
        if (packet instanceof Packet.StatusReply status) {
            statuses.add(status);
        } else {
            responses.add(packet);
        }
    }

    @Override
    public void closed(Connection connection, CloseReason reason) {
        closed = true;
    }
}
