package dev.pando.runtime.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.access.Caller;
import dev.pando.internal.service.SqlPort;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Passes the frames of JDBC clients to the driver on the transport's threads, so that they never wait for the node's
 * loop. Thread-safe.
 */
public final class SqlRouter {
    private static final String NO_SERVER = "The member does not run the JDBC driver, or is still starting.";

    /** Null until the driver has started, and always on a member without it. */
    private volatile SqlPort.@Nullable Server server;

    SqlRouter() {}

    public void attach(SqlPort.Server attached) {
        server = attached;
    }

    /** Returns the handler of a client's connection. It leaves everything except SQL frames to another handler. */
    ConnectionHandler before(ConnectionHandler next, Caller caller) {
        return new Route(next, caller);
    }

    private final class Route implements ConnectionHandler {
        private final ConnectionHandler next;
        private final Caller caller;

        /** Null until the server has received a frame of this connection. */
        private SqlPort.@Nullable Client client;

        Route(ConnectionHandler next, Caller caller) {
            this.next = next;
            this.caller = caller;
        }

        private void route(Connection connection, long group, Packet.Sql frame) {
            SqlPort.Server current = server;
            if (client == null && current != null) {
                client = current.accept(connection, caller);
            }
            if (client != null) {
                client.received(frame);
            } else if (frame.kind() == Packet.Sql.Kind.OPEN) {
                byte[] reason = NO_SERVER.getBytes(UTF_8);
                connection.send(group, new Packet.Sql(frame.session(), Packet.Sql.Kind.CLOSE, 0, reason));
            }
        }

        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {
            next.opened(connection, welcome);
        }

        @Override
        public void received(Connection connection, long group, Packet packet) {
            if (packet instanceof Packet.Sql frame) {
                route(connection, group, frame);
            } else {
                next.received(connection, group, packet);
            }
        }

        @Override
        public void gather(Connection connection, long group, Packet packet) {
            if (packet instanceof Packet.Sql frame) {
                route(connection, group, frame);
            } else {
                next.gather(connection, group, packet);
            }
        }

        @Override
        public void flush() {
            next.flush();
        }

        @Override
        public boolean hasCapacity(Runnable resume) {
            return next.hasCapacity(resume);
        }

        @Override
        public void closed(Connection connection, CloseReason reason) {
            if (client != null) {
                client.closed();
            }
            next.closed(connection, reason);
        }
    }
}
