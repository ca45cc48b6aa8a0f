package dev.pando.transport.tcp;

import dev.pando.transport.Transport;
import dev.pando.transport.tcp.RateLimitedLog.Topic;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on one address. One selector thread accepts them and performs all handshakes, so a crowd of new
 * connections costs at most one CPU and does not delay the open ones.
 */
final class TcpListener implements Transport.Listening {
    private static final Logger LOG = LoggerFactory.getLogger(TcpListener.class);
    private static final long MIN_BACKOFF_MS = 10;
    private static final long MAX_BACKOFF_MS = 1_000;
    private static final Duration END_TIMEOUT = Duration.ofSeconds(1);

    /** Small, because the descriptors of evicted connections are freed only in the next round. */
    private static final int ACCEPTS_PER_ROUND = 16;

    private final TransportContext context;
    private final ServerSocketChannel server;
    private final int port;
    private final Transport.Acceptor acceptor;
    private final AdmittedConnections admitted;
    private final ClientSelectors clients;
    private final SelectorLoop loop;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    // Used only by the listener's thread.
    private final HandshakeSlots slots;
    private @Nullable SelectionKey key;
    private long backoffMs = MIN_BACKOFF_MS;
    private boolean isTurnScheduled;

    /** Starts the listener's threads. {@link #start} or {@link #close} must follow. */
    TcpListener(TransportContext context, ServerSocketChannel server, Transport.Acceptor acceptor) throws IOException {
        this.context = context;
        this.server = server;
        this.port = server.socket().getLocalPort();
        this.acceptor = acceptor;
        DescriptorBudget budget = context.sockets().descriptors();
        this.admitted = new AdmittedConnections(context.options().maxConnections(), budget);
        this.slots = new HandshakeSlots(context.options().maxGreeting(), budget, context.memberHosts());
        server.configureBlocking(false);
        this.clients = new ClientSelectors(context, port);
        try {
            this.loop = SelectorLoop.start(context.threads(), "pando-accept " + port);
        } catch (IOException | RuntimeException | Error e) {
            clients.release();
            throw e;
        }
        budget.addMembers(1);
    }

    void start() {
        loop.execute(this::resumeAccepting);
    }

    private void resumeAccepting() {
        try {
            key = loop.register(server, SelectionKey.OP_ACCEPT, operations -> acceptSome());
        } catch (IOException e) {
            LOG.debug("Port {} was closed before it accepted again.", port, e);
        }
    }

    /** Errors do not end the accepting; a growing back-off keeps it from spinning. */
    private void acceptSome() {
        try {
            for (int i = 0; i < ACCEPTS_PER_ROUND; i++) {
                SocketChannel channel = context.sockets().accept(server);
                if (channel == null) {
                    return;
                }
                backoffMs = MIN_BACKOFF_MS;
                begin(channel);
            }
        } catch (IOException | RuntimeException | Error e) {
            Objects.requireNonNull(key).interestOps(0);
            context.timer().after(Duration.ofMillis(backoffMs), () -> loop.execute(this::resumeAccepting));
            backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
            context.rateLimitedLog()
                    .info(
                            Topic.ACCEPT,
                            "A connection to port " + port + " could not be accepted: " + e
                                    + ". Check the limit on open files.");
        }
    }

    private void begin(SocketChannel channel) throws IOException {
        try {
            channel.configureBlocking(false);
            Sockets.tune(channel.socket());
            new IncomingConnection(context, this, loop, slots, channel).start();
        } catch (IOException e) { // the peer has already disconnected, which is no reason to back off
            LOG.debug("A connection to port {} was already closed when it was accepted.", port, e);
            channel.close();
        } catch (RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Queues a TLS handshake. One starts per round, after those in progress have been served, so that each finishes
     * quickly however many wait.
     */
    void awaitTurn(IncomingConnection incoming) {
        slots.enqueue(incoming);
        if (!isTurnScheduled) {
            isTurnScheduled = true;
            loop.execute(this::nextTurn);
        }
    }

    private void nextTurn() {
        HandshakeSlots.Pending next = slots.nextQueued();
        isTurnScheduled = next != null;
        if (next instanceof IncomingConnection incoming) {
            loop.execute(this::nextTurn);
            incoming.takeTurn();
        }
    }

    Transport.Acceptor acceptor() {
        return acceptor;
    }

    AdmittedConnections admitted() {
        return admitted;
    }

    ClientSelectors clients() {
        return clients;
    }

    /** Returns whether the listener is closed and has no connections left. */
    boolean isDone() {
        return admitted.isDone();
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public void close() {
        List<TcpConnection> connections = admitted.close();
        if (!isClosed.getAndSet(true)) {
            loop.execute(this::stop);
        }
        connections.forEach(TcpConnection::close);
        awaitEnd();
    }

    private void stop() {
        try {
            server.close();
        } catch (IOException e) {
            LOG.debug("Closing port {} failed.", port, e);
        }
        slots.clear();
        context.sockets().descriptors().addMembers(-1);
        clients.release();
        loop.release();
    }

    /** Waits for the listener's thread: the port is free only once its selector is closed. */
    private void awaitEnd() {
        try {
            if (!loop.isCurrentThread() && !loop.awaitEnd(END_TIMEOUT)) {
                LOG.warn("Port {} was closed, but may stay in use for a while.", port);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends all connections without waiting for anything. */
    void abortAll() {
        admitted.close().forEach(TcpConnection::abort);
    }
}
