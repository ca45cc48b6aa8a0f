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

/** The network of a {@link VirtualEnvironment}. It encodes and decodes each packet, so that the codecs run too. */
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
        End near = new End();
        near.handler = handler;
        network.execute(() -> {
            Port port = near.handler == null
                    ? null
                    : ports.get(Address.parse(address).port());
            if (port != null && WireFormat.respond(hello, port.acceptor) instanceof Verdict.Welcome welcome) {
                End far = new End();
                near.link = new Link(far, welcome);
                far.link = new Link(near, welcome);
                far.handler = port.acceptor.accepted(far, hello);
                port.accepted.add(far);
                handler.opened(near, welcome);
            } else {
                near.close();
            }
        });
        return near;
    }

    @Override
    public void close() {}

    private record Port(int port, Acceptor acceptor, List<End> accepted, Map<Integer, Port> all) implements Listening {
        @Override
        public void close() {
            all.remove(port);
            accepted.forEach(End::close);
        }
    }

    private record Link(End peer, Verdict.Welcome welcome) {}

    private final class End implements Connection {
        // Both are null once the connection has closed.
        private @Nullable ConnectionHandler handler;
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
            ConnectionHandler last = handler;
            if (last != null) {
                network.execute(() -> last.closed(this, new CloseReason(CloseReason.Kind.LOST, "Closed.")));
            }
            if (link != null) {
                network.execute(link.peer::close);
            }
            handler = null;
            link = null;
        }
    }
}
