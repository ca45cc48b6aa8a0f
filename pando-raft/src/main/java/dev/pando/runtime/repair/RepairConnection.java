package dev.pando.runtime.repair;

import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A dedicated connection for requesting repair data from another member, one request at a time. It uses the same
 * protocol as {@link StartupRepair}, so the other member needs no separate support for online repair. Runs on the
 * node's event loop.
 */
final class RepairConnection implements ConnectionHandler {
    private final NodeContext node;
    private final Handler handler;
    private final Connection connection;
    private long requestId;
    private boolean isOver;
    private EventLoop.@Nullable Timer timeout;

    /** Receives the connection's events. */
    interface Handler {
        /** The connection is open, and requests may be sent. */
        void opened();

        /** A packet has arrived. It may be a late response to an earlier request. */
        void answered(Packet packet);

        /** The connection has closed or timed out. Not called after {@link RepairConnection#end}. */
        void lost();
    }

    RepairConnection(NodeContext node, PeerDialer dialer, Server server, Handler handler) {
        this.node = node;
        this.handler = handler;
        this.connection = dialer.connect(server.address(), dialer.hello(null, server.id()), this);
        startTimeout();
    }

    /** @param request builds the request from its id */
    void ask(LongFunction<Packet> request) {
        startTimeout();
        requestId++;
        connection.send(node.group(), request.apply(requestId));
    }

    /** Returns the id of the last request. */
    long requestId() {
        return requestId;
    }

    /** Restarts the response timeout, which lasts one election timeout. */
    void startTimeout() {
        cancelTimeout();
        timeout = node.loop().schedule(node.config().electionTimeoutNanos(), this::lose);
    }

    void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel();
        }
    }

    private void lose() {
        if (!isOver) {
            end();
            handler.lost();
        }
    }

    void end() {
        isOver = true;
        cancelTimeout();
        connection.close();
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        if (!isOver) {
            handler.opened();
        }
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        if (!isOver) {
            handler.answered(packet);
        }
    }

    @Override
    public void closed(Connection old, CloseReason reason) {
        lose();
    }
}
