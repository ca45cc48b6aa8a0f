package dev.pando.transport.tcp;

import dev.pando.transport.Address;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Principal;
import dev.pando.transport.Transport;
import dev.pando.transport.tls.ChainExpiry;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP transport, built on JDK sockets. An outgoing connection or one from a member has a reader and a writer
 * thread. Each listen address has a thread for handshakes and up to four selector threads that serve all of its
 * clients. The transport has one timer thread, {@code pando-watch}.
 *
 * <p>A side that has sent nothing for {@link TcpOptions#keepaliveInterval} sends a keepalive, and one that receives
 * nothing for {@link TcpOptions#peerTimeout} closes the connection. A crashed or partitioned peer is thus detected in
 * seconds, and recovery from a partition does not wait for TCP retransmissions, which can be minutes apart.
 *
 * <p>Keepalives are needed because the JDK cannot set {@code TCP_USER_TIMEOUT}. They get no response, which would queue
 * behind large transfers.
 */
public final class TcpTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);

    /** How long to wait for threads to end after their sockets are closed. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(1);

    private final TransportContext context;
    private final DialOrder dialOrder = new DialOrder();
    private final ReentrantLock lock = new ReentrantLock();

    // The fields below are guarded by the lock.
    private final Set<TcpConnection> outgoing = new LinkedHashSet<>();
    private final Set<TcpListener> listeners = new LinkedHashSet<>();
    private boolean closed;

    /** @throws IllegalArgumentException if the TLS files are unusable; the message names the file and the remedy */
    public TcpTransport(TcpOptions options) {
        this(options, new Sockets());
    }

    TcpTransport(TcpOptions options, Sockets sockets) {
        this.context = TransportContext.of(options, sockets);
    }

    @Override
    public Listening listen(String address, Acceptor acceptor) throws IOException {
        ServerSocketChannel server = context.sockets().listen(Address.parse(address));
        lock.lock();
        try {
            if (closed) {
                throw new IOException("Can't listen on " + address + ": the transport is closed.");
            }
            TcpListener listener = new TcpListener(context, server, dialOrder.observing(acceptor));
            listener.start();
            listeners.removeIf(TcpListener::isDone);
            listeners.add(listener);
            return listener;
        } catch (IOException | RuntimeException | Error e) { // Error: no thread could be started
            server.close();
            throw e;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        OutgoingConnection connecting = new OutgoingConnection(context, dialOrder, address, hello, handler);
        TcpConnection connection = connecting.connection();
        lock.lock();
        try {
            if (closed) {
                connection.abort();
            } else {
                outgoing.add(connection);
            }
        } finally {
            lock.unlock();
        }
        try {
            context.threads().start("pando-read " + address, () -> run(connecting));
        } catch (RuntimeException | Error e) { // no thread could be started, so the timer thread notifies the handler
            connection.failed(e);
            forget(connection);
            context.timer().after(Duration.ZERO, () -> connection.notifyClosed(handler));
        }
        return connection;
    }

    private void run(OutgoingConnection connecting) {
        try {
            connecting.run();
        } finally {
            forget(connecting.connection());
        }
    }

    private void forget(TcpConnection connection) {
        lock.lock();
        try {
            outgoing.remove(connection);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the identity that this side's certificate proves; empty without TLS, or while it is unknown. */
    public Optional<Principal> ownPrincipal() {
        TlsLayer tls = context.tls();
        return tls == null ? Optional.empty() : Optional.ofNullable(tls.ownPrincipal());
    }

    /** Returns when this side's certificate chain expires, in milliseconds since the epoch; 0 without TLS files. */
    public long certificateExpiryMs() {
        TlsLayer tls = context.tls();
        ChainExpiry expiry = tls == null ? null : tls.credentials().ownExpiry();
        return expiry == null ? 0 : Math.max(1, expiry.epochMs());
    }

    @Override
    public Traffic traffic() {
        return context.traffic().totals();
    }

    /**
     * Closes everything and waits for all threads to end, for at most {@link TcpOptions#closeTimeout} plus one second.
     * A handler that does not return may keep its thread longer. A handler may call this; its own thread is not
     * awaited.
     */
    @Override
    public void close() {
        List<TcpListener> closingListeners;
        List<TcpConnection> closingConnections;
        lock.lock();
        try {
            closed = true;
            closingListeners = List.copyOf(listeners);
            closingConnections = List.copyOf(outgoing);
        } finally {
            lock.unlock();
        }
        closingListeners.forEach(TcpListener::close);
        closingConnections.forEach(TcpConnection::close);
        boolean haveEnded = context.threads().awaitEnd(context.options().closeTimeout());
        // Always force the close: the caller may be a connection's own thread, which nothing else would end.
        closingListeners.forEach(TcpListener::abortAll);
        closingConnections.forEach(TcpConnection::abort);
        if (!haveEnded && !context.threads().awaitEnd(END_TIMEOUT)) {
            LOG.warn("The transport was closed while a connection handler was still running. The handler's thread"
                    + " ends when the handler returns.");
        }
        context.timer().end(END_TIMEOUT);
    }
}
