package dev.pando.runtime.snapshot;

import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.function.Consumer;

/**
 * Snapshots between members: what this one fetches, and what it gives. It does not matter who has opened the connection: a joiner
 * knows nobody's address yet. Owned by the node's loop.
 */
public final class SnapshotRouter {
    private final NodeContext node;
    private final SnapshotFetcher fetch;
    private final SnapshotServer serving;

    public SnapshotRouter(
            NodeContext node, NodeResources parts, CorruptionListener corruption, SnapshotListener listener) {
        this.node = node;
        this.fetch = new SnapshotFetcher(node, parts, listener);
        this.serving = new SnapshotServer(node, parts, corruption);
    }

    public void fetch(Ready.Fetch wanted) {
        fetch.fetch(wanted);
    }

    /** Whether the packet was about a snapshot. */
    public boolean received(MemberId from, Packet packet) {
        if (serve(from, packet, answer -> node.sendTo(from, answer))) {
            return true;
        } else if (packet instanceof Packet.SnapshotOffer offer) {
            fetch.offered(from, offer);
        } else if (packet instanceof Packet.SnapshotPiece piece) {
            fetch.came(from, piece);
        } else {
            return packet instanceof Packet.Refused refused && fetch.refused(from, refused);
        }
        return true;
    }

    /** By a member whose log is being repaired: it is none for now, and known by its process alone. */
    public void asked(Connection connection, long process, Packet packet) {
        serve(new MemberId(0, process), packet, answer -> node.answer(connection, answer));
    }

    private boolean serve(MemberId whom, Packet packet, Consumer<Packet> reply) {
        if (packet instanceof Packet.SnapshotQuery query) {
            serving.query(whom, query, reply);
        } else if (packet instanceof Packet.SnapshotRead read) {
            serving.read(whom, read, reply);
        } else {
            return false;
        }
        return true;
    }

    public void tick() {
        fetch.tick();
        serving.tick();
    }

    public void close() {
        fetch.close();
        serving.close();
    }
}
