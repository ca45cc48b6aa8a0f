package dev.pando.testkit.world;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.List;

/** Asks something of a member, over one connection, and keeps what is answered. */
final class Asker implements ConnectionHandler {
    private final List<Packet> requests;
    private final List<Packet> answers = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private boolean closed;

    private Asker(List<Packet> requests) {
        this.requests = requests;
    }

    /** As a client on a machine of its own. */
    static Asker asks(Machine own, Machine member, Packet... requests) {
        return asks(own, Hello.client(SimulatedCluster.member(member).status().cluster()), member, requests);
    }

    /** As whoever the hello says. */
    static Asker asks(Machine own, Hello hello, Machine member, Packet... requests) {
        Asker asker = new Asker(List.of(requests));
        own.startClient((loop, transport) -> transport.connect(member.address(), hello, asker));
        return asker;
    }

    /** Sends a further request, once the connection is open. */
    void send(Packet request) {
        connections.get(0).send(0, request);
    }

    List<Packet> answers() {
        return answers;
    }

    /** Whether the member wants no more of it. */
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
        if (!(packet instanceof Packet.StatusReply)) {
            answers.add(packet);
        }
    }

    @Override
    public void closed(Connection connection, CloseReason reason) {
        closed = true;
    }
}
