package dev.pando.testkit.world;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated client for tests that need exact packets, without a real client's retries and redirects. It sends its
 * requests to a member as soon as the connection opens, and collects the responses while the test lets time pass.
 */
final class Requester implements ConnectionHandler {

    /** The group number on a connection to a plain member. */
    private static final long GROUP = 0;

    private final List<Packet> requests;
    private final List<Packet> responses = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private final List<Packet.StatusReply> statuses = new ArrayList<>();
    private boolean closed;

    private Requester(List<Packet> requests) {
        this.requests = requests;
    }

    /** Connects as a client from the host {@code clientHost}. */
    static Requester sendFrom(SimulatedMachine clientHost, SimulatedMachine member, Packet... requests) {
        return sendFrom(
                clientHost,
                Hello.client(SimulatedCluster.member(member).status().cluster()),
                member,
                requests);
    }

    /** Connects with the identity in {@code hello}. */
    static Requester sendFrom(SimulatedMachine clientHost, Hello hello, SimulatedMachine member, Packet... requests) {
        Requester requester = new Requester(List.of(requests));
        clientHost.startClient((loop, transport) -> transport.connect(member.address(), hello, requester));
        return requester;
    }

    /** Sends a further request, once the connection is open. */
    void send(Packet request) {
        connections.get(0).send(GROUP, request);
    }

    /** Returns the live list of received packets, except for status replies. */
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
        requests.forEach(request -> connection.send(GROUP, request));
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
