package dev.pando.runtime.authorization;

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
 * Some client requests stay open for long: queries that wait for a condition, tails of the log, and exports for a
 * backup. The access policy may change meanwhile. {@link AccessControl} then calls {@link #recheck}, and this class
 * ends the requests whose caller has lost its role. The connection and its other requests continue.
 *
 * <p>This class is registered only while it tracks a client, so a change of policy costs an idle group nothing. Runs on
 * the node's loop, except for {@link #recheck}.
 */
public final class OpenClientRequests implements AccessControl.OpenRequests {
    private final NodeContext node;
    private final AccessControl access;
    private final RequestGate gate;
    private final QueryHandler queries;
    private final TailServer tails;
    private final ExportServer exports;

    /** The clients that may have an open request. */
    private final Map<Connection, ClientCaller> clients = new LinkedHashMap<>();

    public OpenClientRequests(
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

    /**
     * Remembers the client if its request stays open. Call this before the request is authorized, so that no change of
     * the policy is missed between the two.
     */
    public void track(ClientCaller client, Packet request) {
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

    public void forget(Connection connection) {
        ClientCaller removed = clients.remove(connection);
        if (removed != null && clients.isEmpty()) {
            access.unregister(this);
        }
    }

    public void close() {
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
