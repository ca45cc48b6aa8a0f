package dev.pando.runtime.bootstrap;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;

/** The transport of a member that serves only its own process. It opens no socket. Stateless. */
public final class NoNetwork implements Transport {
    /** The listen address that selects this transport. No release looks it up or dials it. */
    public static final String ADDRESS = "no-network.invalid:0";

    NoNetwork() {}

    @Override
    public Listening listen(String address, Acceptor acceptor) {
        return new NoPort();
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        Connection connection = new Unconnected(address);
        handler.closed(connection, new CloseReason(CloseReason.Kind.UNREACHABLE, "This member has no network."));
        return connection;
    }

    @Override
    public Traffic traffic() {
        return new Traffic(0, 0, 0);
    }

    @Override
    public void close() {}

    private static final class NoPort implements Listening {
        @Override
        public int port() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private static final class Unconnected implements Connection {
        private final String address;

        Unconnected(String address) {
            this.address = address;
        }

        @Override
        public boolean send(long group, Packet packet) {
            return false;
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return address;
        }

        @Override
        public void close() {}
    }
}
