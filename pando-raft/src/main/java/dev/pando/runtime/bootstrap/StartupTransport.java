package dev.pando.runtime.bootstrap;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member's port bound from one phase of its start to the next: discovery, repair and the member itself. A port
 * that is closed in between may not be free in time, or be taken by another process. Each phase listens and closes as
 * usual, but closing takes effect only after {@link #unpin}. Until then, a phase must end its own connections, and its
 * acceptor must reject new ones. Thread-safe.
 */
final class StartupTransport implements Transport {
    private final Transport transport;

    // Guarded by this.
    private @Nullable Listening bound;
    private @Nullable CurrentAcceptor current;
    private boolean isPinned = true;
    private boolean isInUse;

    StartupTransport(Transport transport) {
        this.transport = transport;
    }

    /** Binds the address at the first call. Later calls only replace the acceptor. */
    @Override
    public synchronized Listening listen(String address, Acceptor acceptor) throws IOException {
        if (bound == null || current == null) {
            current = new CurrentAcceptor(acceptor);
            bound = transport.listen(address, current);
        }
        current.acceptor = acceptor;
        isInUse = true;
        Listening listening = bound;
        return new Listening() {
            @Override
            public int port() {
                return listening.port();
            }

            @Override
            public void close() {
                if (endPhase()) {
                    listening.close();
                }
            }
        };
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        return transport.connect(address, hello, handler);
    }

    @Override
    public Traffic traffic() {
        return transport.traffic();
    }

    @Override
    public void close() {
        if (endPhase()) {
            transport.close();
        }
    }

    /** Returns whether the phase was the last one. */
    private synchronized boolean endPhase() {
        isInUse = false;
        return !isPinned;
    }

    /** Makes the current phase the last one. Closes the transport if that phase has already ended. */
    void unpin() {
        synchronized (this) {
            isPinned = false;
            if (isInUse) {
                return;
            }
        }
        transport.close();
    }

    /** A connection that one phase has welcomed may be accepted by the next. */
    private static final class CurrentAcceptor implements Acceptor {
        volatile Acceptor acceptor;

        CurrentAcceptor(Acceptor acceptor) {
            this.acceptor = acceptor;
        }

        @Override
        public int highestLevel() {
            return acceptor.highestLevel();
        }

        @Override
        public Verdict greet(Hello hello) {
            return acceptor.greet(hello);
        }

        @Override
        public ConnectionHandler accepted(Connection connection, Hello hello) {
            return acceptor.accepted(connection, hello);
        }
    }
}
