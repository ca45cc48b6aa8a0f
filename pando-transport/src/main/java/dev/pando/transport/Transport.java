package dev.pando.transport;

import dev.pando.core.membership.ProtocolLevel;
import java.io.IOException;

/**
 * Carries packets between members, and between clients and members. Production uses TCP; tests use a simulation.
 *
 * <p>A connection delivers packets in order and exactly once until it closes. Packets sent shortly before it closed may
 * or may not have arrived. The transport's threads call the handlers, one call at a time per connection, and handlers
 * must return quickly.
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

    /** Closes all connections and listeners. */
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
