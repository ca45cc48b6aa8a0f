package dev.pando.runtime.env;

import dev.pando.transport.Address;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.spi.WireFormat;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory network of a {@link VirtualEnvironment}, on whose thread it runs. Each delivery is a task, and only the
 * port of an address matters. The environment exists to warm up the JVM, so each packet is encoded and decoded as on a
 * real network.
 */
final class VirtualTransport implements Transport {
    private final Executor network;
    private final Map<Integer, Port> ports = new HashMap<>();

    VirtualTransport(Executor network) {
        this.network = network;
    }

    @Override
    public Listening listen(String address, Acceptor acceptor) {
        Port port = new Port(Address.parse(address).port(), acceptor, new ArrayList<>(), ports);
        ports.put(port.port, port);
        return port;
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        End client = new End();
        client.handler = handler;
        network.execute(() -> handshake(client, address, hello));
        return client;
    }

    private void handshake(End client, String address, Hello hello) {
        ConnectionHandler clientHandler = client.handler;
        if (clientHandler == null) {
            return; // the client has closed its end meanwhile
        }
        Port port = ports.get(Address.parse(address).port());
        if (port == null) {
            client.close();
            return;
        }
        Verdict verdict = WireFormat.respond(hello, port.acceptor);
        if (!(verdict instanceof Verdict.Welcome welcome)) {
            client.close();
            return;
        }
        End server = new End();
        client.link = new Link(server, welcome);
        server.link = new Link(client, welcome);
        server.handler = port.acceptor.accepted(server, hello);
        port.accepted.add(server);
        clientHandler.opened(client, welcome);
    }

    @Override
    public void close() {}

    private record Port(int port, Acceptor acceptor, List<End> accepted, Map<Integer, Port> openPorts)
            implements Listening {
        @Override
        public void close() {
            openPorts.remove(port);
            accepted.forEach(End::close);
        }
    }

    private record Link(End peer, Verdict.Welcome welcome) {}

    /** One of the two ends of a connection. */
    private final class End implements Connection {
        /** Null once this end has closed. */
        private @Nullable ConnectionHandler handler;
        /** Null unless the connection is established. */
        private @Nullable Link link;

        @Override
        public boolean send(long group, Packet packet) {
            Link open = link;
            if (open != null) {
                network.execute(() -> open.peer.receive(group, WireFormat.encodePacket(group, packet, open.welcome)));
            }
            return open != null;
        }

        private void receive(long group, byte[] bytes) {
            try {
                if (handler != null) {
                    handler.gather(this, group, WireFormat.decodePacket(bytes).packet());
                }
            } catch (ProtocolException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "virtual";
        }

        @Override
        public void close() {
            ConnectionHandler closingHandler = handler;
            if (closingHandler != null) {
                network.execute(() -> closingHandler.closed(this, new CloseReason(CloseReason.Kind.LOST, "Closed.")));
            }
            if (link != null) {
                network.execute(link.peer::close);
            }
            handler = null;
            link = null;
        }
    }
}
