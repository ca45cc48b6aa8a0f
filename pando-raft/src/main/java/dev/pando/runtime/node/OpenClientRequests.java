package dev.pando.runtime.node;

import dev.pando.access.AccessControl;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.log.TailServer;
import dev.pando.runtime.read.QueryHandler;
import dev.pando.runtime.snapshot.ExportServer;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Ends the waiting queries, tails and exports whose caller has lost its role. The connection and its other requests
 * continue. A member without such requests is not rechecked. Runs on the node's loop, except for {@link #recheck}.
 */
final class OpenClientRequests implements AccessControl.OpenRequests {
    private final NodeContext node;
    private final AccessControl access;
    private final RequestGate gate;
    private final QueryHandler queries;
    private final TailServer tails;
    private final ExportServer exports;

    /** The clients that may have an open request. */
    private final Map<Connection, ClientCaller> clients = new LinkedHashMap<>();

    OpenClientRequests(
            NodeContext node,
            AccessControl access,
            RequestGate gate,
            QueryHandler queries,
            TailServer tails,
            ExportServer exports) {
        this.node = node;
        this.access = access;
        this.gate = gate;
        this.queries = queries;
        this.tails = tails;
        this.exports = exports;
    }

    /** Must precede the decision on the request, so that no change of the policy falls between the two. */
    void track(ClientCaller client, Packet request) {
        if (!access.isEnabled() || !staysOpen(request)) {
            return;
        }
        if (clients.isEmpty()) {
            access.register(this);
        }
        clients.put(client.connection(), client);
    }

    private static boolean staysOpen(Packet request) {
        return (request instanceof Packet.Query query && query.waitMs() > 0)
                || request instanceof Packet.Tail
                || request instanceof Packet.ExportOpen
                || request instanceof Packet.ExportEntries;
    }

    void forget(Connection connection) {
        ClientCaller removed = clients.remove(connection);
        if (removed != null && clients.isEmpty()) {
            access.unregister(this);
        }
    }

    void close() {
        List.copyOf(clients.keySet()).forEach(this::forget);
    }

    @Override
    public void recheck() {
        node.executeUnlessStopped(() -> List.copyOf(clients.values()).forEach(this::recheckClient));
    }

    private void recheckClient(ClientCaller client) {
        Connection connection = client.connection();
        List<Packet> open = new ArrayList<>(queries.waitingQueries(connection));
        open.addAll(tails.openTails(connection));
        exports.latestRequest(connection).ifPresent(open::add);
        if (open.isEmpty()) {
            forget(connection);
        }
        for (Packet request : open) {
            boolean isAllowed = gate.readmit(client, request);
            if (!isAllowed) {
                end(connection, request);
            }
        }
    }

    private void end(Connection connection, Packet request) {
        if (request instanceof Packet.Query query) {
            queries.abandon(connection, query);
        } else if (request instanceof Packet.Tail tail) {
            tails.cancel(connection, new Packet.TailCancel(tail.requestId()));
        } else {
            exports.connectionClosed(connection);
        }
    }
}
