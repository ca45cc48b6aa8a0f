package dev.pando.runtime.peer;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens connections to other members with this member's handshake. Their handlers run on the node's event loop. */
public final class PeerDialer {
    private final NodeContext node;
    private final NodeResources parts;
    private final ProtocolLevelManager level;

    public PeerDialer(NodeContext node, NodeResources parts, ProtocolLevelManager level) {
        this.node = node;
        this.parts = parts;
        this.level = level;
    }

    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        return parts.environment().transport().connect(address, hello, PeerConnections.on(node.loop(), handler));
    }

    /**
     * What this member says when it connects. Only as a member it insists on its cluster's protocol level: who merely asks to be let in
     * may be sent on by an older one too.
     *
     * @param sender itself; null if it is not known to belong to the cluster, but has to agree with the others on its options
     * @param expected who should be there; null if that does not matter
     */
    public Hello hello(@Nullable MemberId sender, @Nullable MemberId expected) {
        return new Hello(
                sender == null ? ProtocolLevel.LOWEST : level.now(),
                level.highest(),
                node.cluster(),
                sender,
                expected,
                node.maxEntryBytes(),
                node.electionTimeoutMs(),
                parts.incarnation());
    }

    /** Asks whether this member is at an address; the answer comes on this loop. */
    public void probe(Server server, Consumer<AddressProbe.Answer> then) {
        new AddressProbe(
                node.loop(),
                parts.environment().transport(),
                node.cluster(),
                server.id(),
                server.address(),
                parts.incarnation(),
                node.electionTimeoutNanos(),
                then);
    }
}
