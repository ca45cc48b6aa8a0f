package dev.pando.access;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Closes the connections of peers whose certificates are on the <i>deny list</i>, the {@code deny} lines of the access
 * file. A connection is checked when it opens, whichever side opened it, and again whenever the policy changes.
 *
 * <p>This class wraps the network transport of a member or host, so it covers discovery, repair and the links between
 * hosts alike. Thread-safe.
 */
public final class DenyListTransport implements Transport {
    /** The audited action of opening a connection to another server. */
    private static final String DIAL = "dial";

    private final Transport transport;
    private final AccessControl access;
    private final Map<Gate, Connection> open = new ConcurrentHashMap<>();

    private DenyListTransport(Transport transport, AccessControl access) {
        this.transport = transport;
        this.access = access;
    }

    /**
     * Applies the deny list to a transport, and adds the transport's certificate to the access status. Returns the
     * transport itself if there is no access file, and so no deny list.
     */
    public static Transport around(Transport transport, AccessControl access) {
        if (transport instanceof TcpTransport tcp) {
            access.certificates().readFrom(tcp);
        }
        if (access.policy() == null) {
            return transport;
        }
        DenyListTransport guarded = new DenyListTransport(transport, access);
        access.attach(guarded);
        return guarded;
    }

    @Override
    public Listening listen(String address, Acceptor acceptor) throws IOException {
        return transport.listen(address, new GuardedAcceptor(acceptor));
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        return transport.connect(address, hello, new Gate(handler));
    }

    @Override
    public Traffic traffic() {
        return transport.traffic();
    }

    @Override
    public void close() {
        transport.close();
    }

    void recheck() {
        open.forEach((gate, connection) -> gate.closeIfDenied(connection, "stay connected"));
    }

    private boolean isDenied(Connection connection) {
        return connection.principal().filter(access::mustDisconnect).isPresent();
    }

    /** Audits the rejection of a denied peer, and returns the message for that peer. */
    private String reject(Connection connection, String action) {
        Caller caller = new Caller(connection.principal().orElseThrow(), connection.remoteAddress());
        if (action.equals(DIAL)) {
            access.certificates().onDenied(connection.remoteAddress(), caller.principal());
        }
        return access.rejectWithdrawn(caller, action);
    }

    private final class GuardedAcceptor implements Acceptor {
        private final Acceptor acceptor;

        GuardedAcceptor(Acceptor acceptor) {
            this.acceptor = acceptor;
        }

        @Override
        public Optional<Verdict.Refusal> checkPeer(Connection connection) {
            if (!isDenied(connection)) {
                return acceptor.checkPeer(connection);
            }
            String message = reject(connection, "connect");
            return Optional.of(new Verdict.Refusal(Verdict.Code.DENIED, message));
        }

        @Override
        public Verdict greet(Hello hello) {
            return acceptor.greet(hello);
        }

        @Override
        public int highestLevel() {
            return acceptor.highestLevel();
        }

        /** Checks again: the policy may have changed, and a custom transport may not call {@link #checkPeer}. */
        @Override
        public ConnectionHandler accepted(Connection connection, Hello hello) {
            ConnectionHandler handler = null;
            if (!isDenied(connection)) {
                handler = acceptor.accepted(connection, hello);
            }
            Gate gate = new Gate(handler);
            gate.register(connection, "connect");
            return gate;
        }
    }

    /** Passes a connection's events to its handler until the peer is denied. */
    private final class Gate implements ConnectionHandler {
        /** Null if the peer was denied before the connection was accepted. */
        private final @Nullable ConnectionHandler handler;

        /** Whether this gate has closed the connection because the peer is denied. */
        private volatile boolean isShut;

        /** Whether the connection opened with a peer that was not denied. */
        private volatile boolean wasAdmitted;

        Gate(@Nullable ConnectionHandler handler) {
            this.handler = handler;
        }

        void register(Connection connection, String action) {
            // Register before the check. If the policy changes meanwhile, this check or recheck() sees the change.
            open.put(this, connection);
            closeIfDenied(connection, action);
            wasAdmitted = !isShut;
        }

        /** Closes the connection of a denied peer. The action is what the audit log shows as denied. */
        void closeIfDenied(Connection connection, String action) {
            if (!isShut && (handler == null || isDenied(connection))) {
                isShut = true;
                String unused = reject(connection, action);
                connection.close();
            }
        }

        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {
            register(connection, DIAL);
            if (handler != null && wasAdmitted) {
                access.certificates().onAdmitted(connection.remoteAddress());
                handler.opened(connection, welcome);
            }
        }

        @Override
        public void received(Connection connection, long group, Packet packet) {
            if (handler != null && !isShut) {
                handler.received(connection, group, packet);
            }
        }

        @Override
        public void gather(Connection connection, long group, Packet packet) {
            if (handler != null && !isShut) {
                handler.gather(connection, group, packet);
            }
        }

        @Override
        public void flush() {
            if (handler != null) {
                handler.flush();
            }
        }

        @Override
        public boolean hasCapacity(Runnable resume) {
            return handler == null || handler.hasCapacity(resume);
        }

        /**
         * Replaces the reason if the peer is denied. Such a peer is not trusted, and its own rejection could have a
         * code, such as {@code COPY}, that would stop this member.
         */
        @Override
        public void closed(Connection connection, CloseReason reason) {
            open.remove(this);
            closeIfDenied(connection, wasAdmitted ? "stay connected" : DIAL);
            if (handler != null) {
                handler.closed(connection, isShut ? denial(connection) : reason);
            }
        }

        private CloseReason denial(Connection connection) {
            String detail = "The certificate of " + connection.remoteAddress() + " is on this server's deny list.";
            return wasAdmitted
                    ? new CloseReason(CloseReason.Kind.LOST, detail)
                    : CloseReason.refused(new Verdict.Refusal(Verdict.Code.CERTIFICATE, detail));
        }
    }
}
