package dev.pando.transport.tcp;

import dev.pando.transport.Transport;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections on one address, up to a limit, and tracks them. One thread runs {@link #run}. */
final class TcpListener implements Transport.Listening {
    private static final Logger LOG = LoggerFactory.getLogger(TcpListener.class);
    private static final long MIN_BACKOFF_MS = 10;
    private static final long MAX_BACKOFF_MS = 1_000;

    /** Extra connections reserved for members, beyond the limit that clients can exhaust. */
    private static final int MEMBER_RESERVE = 64;

    private final TransportContext context;
    private final ServerSocket server;
    private final Transport.Acceptor acceptor;
    private final HandshakeSlots slots;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final ReentrantLock lock = new ReentrantLock();

    /** The admitted connections, in the handshake or open. Guarded by the lock. */
    private final Set<TcpConnection> connections = new LinkedHashSet<>();

    TcpListener(TransportContext context, ServerSocket server, Transport.Acceptor acceptor) {
        this.context = context;
        this.server = server;
        this.acceptor = acceptor;
        this.slots = new HandshakeSlots(context.options().maxGreeting());
    }

    /** Accepts connections until closed. Errors do not end the loop; a growing back-off keeps it from spinning. */
    void run() {
        try {
            acceptAll();
        } finally {
            ended.countDown();
        }
    }

    private void acceptAll() {
        long backoffMs = MIN_BACKOFF_MS;
        while (!isClosed()) {
            try {
                accept(server.accept());
                backoffMs = MIN_BACKOFF_MS;
            } catch (IOException | RuntimeException | Error e) { // Error: out of memory for another thread
                if (isClosed()) {
                    return;
                }
                context.rateLimitedLog()
                        .info(
                                RateLimitedLog.Topic.ACCEPT,
                                "A connection to port " + port() + " could not be accepted: " + e
                                        + ". Check the limit on open files.");
                backOff(backoffMs);
                backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
            }
        }
    }

    private void accept(Socket socket) throws IOException {
        IncomingConnection incoming;
        try {
            Sockets.tune(socket);
            incoming = new IncomingConnection(context, this, slots, acceptor, socket);
        } catch (IOException e) { // the peer has already disconnected, which is no reason to back off
            LOG.debug("A connection to port {} was already closed when it was accepted.", port(), e);
            socket.close();
            return;
        }
        slots.enter(incoming);
        try {
            context.threads().start("pando-read " + incoming.remoteAddress(), incoming::run);
        } catch (RuntimeException | Error e) {
            slots.leave(incoming);
            socket.close();
            throw e;
        }
        if (isClosed()) {
            slots.clear();
        }
    }

    private void backOff(long ms) {
        try {
            boolean unused = closed.await(ms, TimeUnit.MILLISECONDS); // the caller checks whether it is closed
        } catch (InterruptedException e) {
            // Only the thread factory's owner can have interrupted it, and only close() ends this thread.
            LOG.debug("The accept thread was interrupted and keeps running.", e);
        }
    }

    /**
     * Reserves capacity for a connection until {@link #unregister} is called, or returns false at the limit. Members
     * have extra capacity that clients cannot use.
     */
    boolean admit(TcpConnection connection, boolean isMember) {
        int limit = context.options().maxConnections() + (isMember ? MEMBER_RESERVE : 0);
        lock.lock();
        try {
            if (isClosed() || connections.size() >= limit) {
                return false;
            }
            connections.add(connection);
            return true;
        } finally {
            lock.unlock();
        }
    }

    String fullMessage() {
        return isClosed()
                ? "This member is closing."
                : "This member has " + context.options().maxConnections()
                        + " connections, which is its limit: close some, or raise maxConnections.";
    }

    void unregister(TcpConnection connection) {
        lock.lock();
        try {
            connections.remove(connection);
        } finally {
            lock.unlock();
        }
    }

    private List<TcpConnection> connections() {
        lock.lock();
        try {
            return List.copyOf(connections);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the listener is closed and has no connections left. */
    boolean isDone() {
        return isClosed() && connections().isEmpty();
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    @Override
    public int port() {
        return server.getLocalPort();
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            server.close();
        } catch (IOException e) {
            LOG.debug("Closing port {} failed.", port(), e);
        }
        slots.clear();
        connections().forEach(TcpConnection::close);
        awaitEnd();
    }

    /** Waits for the accept thread: the port is free only once that thread has returned from its system call. */
    private void awaitEnd() {
        try {
            if (!ended.await(MAX_BACKOFF_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("Port {} was closed, but may stay in use for a while.", port());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends all connections without waiting for anything. */
    void abortAll() {
        connections().forEach(TcpConnection::abort);
    }
}
