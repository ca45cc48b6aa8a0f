package dev.pando.transport;

import dev.pando.core.configuration.ProtocolLevel;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/**
 * Carries packets between members, and between clients and members. The default is TCP; {@code RaftOptions.transport}
 * and {@code PandoClient.connect} accept another implementation. Each member or client has an instance of its own, and
 * closes it. All methods may be called by any thread, including from within a handler.
 *
 * <p>An implementation must guarantee the following. {@code TransportContract} in the testkit tests most of it, and
 * {@code dev.pando.transport.spi.WireFormat} converts everything that is sent to and from bytes.
 *
 * <ul>
 *   <li><b>Handshake.</b> The connecting side sends its {@link Hello}. The accepting side obtains the {@link Verdict}
 *       from {@code WireFormat.respond} and sends it before any packet. After a welcome, the accepting side calls
 *       {@link Acceptor#accepted} and the connecting side calls {@link ConnectionHandler#opened}.
 *   <li><b>Order.</b> A connection delivers packets intact, in order and exactly once until it closes. Packets sent
 *       shortly before it broke may or may not have arrived. The transport never reconnects or resends; Pando does.
 *   <li><b>No blocking.</b> {@link #connect} and the methods of {@link Connection} return without waiting for the peer.
 *       The send queue is bounded, and {@link Connection#send} returns false when it is full.
 *   <li><b>Handler threads.</b> The transport calls handlers one at a time per connection, without holding a lock, and
 *       never from within {@link Connection#send}. {@link ConnectionHandler#received} may do the member's work on the
 *       calling thread, and blocks to apply back-pressure. A thread that serves several connections calls
 *       {@link ConnectionHandler#gather} instead.
 *   <li><b>Failure detection.</b> Every handler receives {@link ConnectionHandler#closed} exactly once. A handshake
 *       without a response and a connection to a dead peer end within seconds, so that Pando connects again.
 *   <li><b>Security.</b> Pando trusts the identity in a hello. Authenticating peers, encrypting traffic and limiting
 *       connections are up to the transport.
 * </ul>
 *
 * @apiNote Extension point.
 */
public interface Transport extends AutoCloseable {

    /**
     * Starts accepting connections.
     *
     * @param address the {@code host:port} to bind; port 0 picks a free port, and an empty host means loopback
     * @throws java.net.BindException if the port is in use
     * @throws IOException if the address does not resolve or is not local
     * @throws IllegalArgumentException if the address is malformed; see {@link Address#parse}
     */
    Listening listen(String address, Acceptor acceptor) throws IOException;

    /**
     * Opens a connection without blocking. The handler receives {@code opened} or {@code closed}, possibly before this
     * method returns. An invalid address does not throw, because it may come from the cluster's configuration; the
     * handler is told {@code UNREACHABLE} instead.
     *
     * @param address {@code host:port}, resolved on each call; an empty host means loopback. The host's IP addresses
     *     are tried in turn until one accepts the handshake
     */
    Connection connect(String address, Hello hello, ConnectionHandler handler);

    /** Returns the traffic totals of all connections. Thread-safe. */
    default Traffic traffic() {
        return Traffic.UNKNOWN;
    }

    /**
     * Closes all connections and listeners, and frees their addresses. Afterwards {@link #listen} throws and
     * {@link #connect} reports {@code CLOSED_HERE}. Idempotent. A handler may call this, so it must not wait for the
     * calling thread, nor indefinitely for other handlers.
     */
    @Override
    void close();

    /**
     * Traffic counters; -1 for a value that the transport does not count.
     *
     * @param connections the number of open connections
     * @param sentBytes bytes sent or queued since the transport was created
     * @param receivedBytes bytes received since the transport was created
     */
    record Traffic(long connections, long sentBytes, long receivedBytes) {
        public static final Traffic UNKNOWN = new Traffic(-1, -1, -1);
    }

    /** A listener that accepts connections. */
    interface Listening extends AutoCloseable {
        /** The port that is bound. */
        int port();

        /** Stops accepting and closes the accepted connections. */
        @Override
        void close();
    }

    /** Decides who may connect. Called by the transport's threads. */
    interface Acceptor {
        /**
         * Returns the rejection of a peer whose {@link Connection#principal} may not connect, or empty. A transport that
         * authenticates peers calls this before {@code WireFormat.respond}, and sends a rejection as its verdict.
         * Otherwise such a peer is disconnected without learning why.
         */
        default Optional<Verdict.Refusal> checkPeer(Connection connection) {
            Objects.requireNonNull(connection, "connection");
            return Optional.empty();
        }

        /** Accepts or rejects a handshake. A rejected connection is closed once the rejection is sent. */
        Verdict greet(Hello hello);

        /** Returns the highest protocol level that this acceptor supports. */
        default int highestLevel() {
            return ProtocolLevel.HIGHEST;
        }

        /** Returns the handler for an accepted connection. Called before any packet is received on it. */
        ConnectionHandler accepted(Connection connection, Hello hello);
    }
}
