package dev.pando.runtime.snapshot;

import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.function.Consumer;

/**
 * Routes snapshot packets to the {@link SnapshotFetcher} or the {@link SnapshotServer}. Either side may have opened the
 * connection, because a joining member does not know any addresses yet. Runs on the node's event loop.
 */
public final class SnapshotRouter {
    private final NodeContext node;
    private final SnapshotFetcher fetcher;
    private final SnapshotServer server;
    private final PeerLinks peers;

    public SnapshotRouter(
            NodeContext node,
            NodeResources resources,
            CorruptionListener corruption,
            SnapshotListener listener,
            PeerLinks peers) {
        this.peers = peers;
        this.node = node;
        this.fetcher = new SnapshotFetcher(node, resources, listener);
        this.server = new SnapshotServer(node, resources, corruption);
    }

    public void fetch(Ready.Fetch request) {
        fetcher.fetch(request);
    }

    /** Handles a packet from a member. Returns whether it belonged to a snapshot transfer. */
    public boolean received(MemberId from, Packet packet) {
        if (serve(from, packet, response -> node.sendTo(from, response))) {
            return true;
        } else if (packet instanceof Packet.SnapshotOffer offer) {
            fetcher.offered(from, offer);
        } else if (packet instanceof Packet.SnapshotPiece chunk) {
            fetcher.chunkReceived(from, chunk);
        } else {
            return packet instanceof Packet.Refused refused && fetcher.rejected(from, refused);
        }
        return true;
    }

    /**
     * Serves a peer that is repairing its log at startup. That peer does not act as a member yet, so it is identified
     * only by the incarnation of its process.
     */
    public void serveRepair(Connection connection, long incarnation, Packet packet) {
        serve(new MemberId(0, incarnation), packet, response -> node.respond(connection, response));
    }

    private boolean serve(MemberId requester, Packet packet, Consumer<Packet> reply) {
        if (packet instanceof Packet.SnapshotQuery query) {
            server.query(requester, query, reply);
        } else if (packet instanceof Packet.SnapshotRead read) {
            server.read(requester, read, reply);
        } else {
            return false;
        }
        return true;
    }

    public void tick() {
        fetcher.tick(peers);
        server.tick(peers);
    }

    /** Whether no snapshot is being fetched or served. */
    public boolean isIdle() {
        return fetcher.isIdle() && server.isIdle();
    }

    public void endServedTransfers() {
        server.close();
    }

    public void close() {
        fetcher.end();
        server.close();
    }
}
