package dev.pando.runtime.bootstrap;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A member starts in up to three phases: peer discovery, repair of its data, and the member itself. Each phase listens
 * on the member's port, and closes it when it ends. A port that is really closed in between may not be free again in
 * time, or another process may take it.
 *
 * <p>This wrapper therefore starts out <em>pinned</em>: it keeps the port and the transport open when a phase closes
 * them. While it is pinned, a phase that ends must close its own connections, and its acceptor must reject new ones.
 * After {@link #unpin}, closing works as usual. Thread-safe.
 */
final class StartupTransport implements Transport {
    private final Transport transport;

    // Guarded by this.
    private @Nullable Listening bound;
    private @Nullable CurrentAcceptor current;
    private boolean isPinned = true;
    private boolean isPhaseListening;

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
        isPhaseListening = true;
        Listening listening = bound;
        return new Listening() {
            @Override
            public int port() {
                return listening.port();
            }

            @Override
            public void close() {
                boolean wasLastPhase = endPhase();
                if (wasLastPhase) {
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
        boolean wasLastPhase = endPhase();
        if (wasLastPhase) {
            transport.close();
        }
    }

    /** Returns whether the phase was the last one. */
    private synchronized boolean endPhase() {
        isPhaseListening = false;
        return !isPinned;
    }

    /** Makes the current phase the last one. Closes the transport if that phase has already ended. */
    void unpin() {
        synchronized (this) {
            isPinned = false;
            if (isPhaseListening) {
                return;
            }
        }
        transport.close();
    }

    /**
     * Passes each call to the current phase's acceptor. The phase can change during a handshake, so {@code greet} and
     * {@code accepted} may reach different acceptors for one connection.
     */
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
