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
 * Asks another member for what is damaged here, one question after the other: over a connection of its own, as members do that do not run because of
 * it, so that others need to know nothing new. Owned by the node's loop.
 */
final class RepairConnection implements ConnectionHandler {
    private final NodeContext node;
    private final Handler handler;
    private final Connection connection;
    private long requestId;
    private boolean isOver;
    private EventLoop.@Nullable Timer patience;

    /** What is made of the answers. */
    interface Handler {
        /** Questions may be asked. */
        void opened();

        /** Something has come, perhaps late. */
        void answered(Packet packet);

        /** Nothing more will come. Not called after {@link RepairConnection#end}. */
        void lost();
    }

    RepairConnection(NodeContext node, PeerDialer dialer, Server server, Handler handler) {
        this.node = node;
        this.handler = handler;
        this.connection = dialer.connect(server.address(), dialer.hello(null, server.id()), this);
        beginToWait();
    }

    /** @param request makes it, with the id that it is to have */
    void ask(LongFunction<Packet> request) {
        beginToWait();
        requestId++;
        connection.send(node.group(), request.apply(requestId));
    }

    /** Of the last question. */
    long requestId() {
        return requestId;
    }

    /** For an election timeout from now on. */
    void beginToWait() {
        stopWaiting();
        patience = node.loop().schedule(node.electionTimeoutNanos(), this::lose);
    }

    void stopWaiting() {
        if (patience != null) {
            patience.cancel();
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
        stopWaiting();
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
