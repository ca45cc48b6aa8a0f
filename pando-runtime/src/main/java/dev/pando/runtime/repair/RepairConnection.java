package dev.pando.runtime.repair;

import dev.pando.core.membership.Server;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A dedicated connection for requesting repair data from another member, one request at a time. Startup repair and
 * online repair both use it, so the other member cannot tell them apart. Runs on the given event loop.
 */
final class RepairConnection implements ConnectionHandler {
    private final EventLoop loop;
    private final long timeoutNanos;
    private final Handler handler;
    private final Connection connection;
    private long requestId;
    private boolean isClosed;
    private EventLoop.@Nullable Timer timeout;

    /** Receives the connection's events, until {@link RepairConnection#close} is called. */
    interface Handler {
        void opened(Verdict.Welcome welcome);

        /** A packet has arrived. It may be a late response to an earlier request. */
        void received(Packet packet);

        /**
         * The connection has ended.
         *
         * @param reason null if the other member did not respond in time
         */
        void lost(@Nullable CloseReason reason);
    }

    /** Opens connections for a member that is not running yet. */
    interface Factory {
        RepairConnection open(String address, Handler handler);
    }

    /**
     * Starts to connect.
     *
     * @param timeoutNanos the timeout for the handshake and for each response
     * @param connector opens a connection whose events arrive on {@code loop}
     */
    RepairConnection(
            EventLoop loop, long timeoutNanos, Function<ConnectionHandler, Connection> connector, Handler handler) {
        this.loop = loop;
        this.timeoutNanos = timeoutNanos;
        this.handler = handler;
        this.connection = connector.apply(this);
        restartTimeout();
    }

    /** Connects a running member to a server, with a timeout of one election timeout. */
    static RepairConnection open(NodeContext node, PeerDialer dialer, Server server, Handler handler) {
        return new RepairConnection(
                node.loop(),
                node.config().electionTimeoutNanos(),
                events -> dialer.connect(server.address(), dialer.hello(null, server.id()), events),
                handler);
    }

    /**
     * Sends a request and restarts the timeout, unless the connection is closed.
     *
     * @param request builds the request from its id
     */
    void send(LongFunction<Packet> request) {
        if (!isClosed) {
            restartTimeout();
            requestId++;
            connection.send(NodeConfig.GROUP, request.apply(requestId));
        }
    }

    long requestId() {
        return requestId;
    }

    void restartTimeout() {
        cancelTimeout();
        long progress = connection.transferProgress();
        timeout = loop.schedule(timeoutNanos, () -> {
            if (connection.transferProgress() == progress) {
                fail(null);
            } else {
                restartTimeout(); // the response is crossing a slow link
            }
        });
    }

    void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel();
        }
    }

    private void fail(@Nullable CloseReason reason) {
        if (!isClosed) {
            close();
            handler.lost(reason);
        }
    }

    void close() {
        isClosed = true;
        cancelTimeout();
        connection.close();
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        if (!isClosed) {
            handler.opened(welcome);
        }
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        if (!isClosed) {
            handler.received(packet);
        }
    }

    @Override
    public void closed(Connection old, CloseReason reason) {
        fail(reason);
    }
}
