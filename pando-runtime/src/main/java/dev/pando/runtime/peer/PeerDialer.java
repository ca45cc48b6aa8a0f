package dev.pando.runtime.peer;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to other members with this member's handshake. The dialer and the connections' handlers run on the
 * node's event loop.
 */
public final class PeerDialer {
    private final NodeContext node;
    private final NodeResources resources;
    private final ProtocolLevelManager levels;

    public PeerDialer(NodeContext node, NodeResources resources, ProtocolLevelManager levels) {
        this.node = node;
        this.resources = resources;
        this.levels = levels;
    }

    /** Dials a peer as a member of its cluster. */
    public Connection connectAsMember(MemberId peer, String address, ConnectionHandler handler) {
        return connect(address, hello(node.self(), peer), recordingTimeout(handler));
    }

    /** Records the election timeout that the peer states, because a leader may also use this connection. */
    private ConnectionHandler recordingTimeout(ConnectionHandler handler) {
        return new ConnectionHandler() {
            private int statedMs;

            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                statedMs = welcome.electionTimeoutMs();
                node.electionTimeouts().memberConnected(statedMs);
                handler.opened(connection, welcome);
            }

            @Override
            public void received(Connection connection, long group, Packet packet) {
                handler.received(connection, group, packet);
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                node.electionTimeouts().memberDisconnected(statedMs);
                handler.closed(connection, reason);
            }
        };
    }

    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        Transport transport = resources.environment().transport();
        return transport.connect(address, hello, LoopHandlers.on(node.loop(), handler));
    }

    /**
     * Builds this member's handshake. Only an admitted member requires the cluster's protocol level; a joiner may also
     * be redirected by a member of the previous release.
     *
     * @param sender this member; null if it is not known to belong to the cluster yet
     * @param expected the member expected at the address; null for any
     */
    public Hello hello(@Nullable MemberId sender, @Nullable MemberId expected) {
        return new Hello(
                sender == null ? ProtocolLevel.BASELINE : Math.max(ProtocolLevel.BASELINE, levels.current()),
                levels.highest(),
                node.cluster(),
                sender,
                expected,
                node.config().maxEntryBytes(),
                node.config().electionTimeoutMs(),
                resources.incarnation(),
                resources.environment().groupName() == null ? node.advertised() : "", // hosts discover no peers
                resources.descent());
    }

    /** Sends this member's handshake to a member of another cluster, which reads it and then rejects it. */
    public void announce(String address) {
        connect(address, hello(null, null), new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                connection.close(); // a member of this cluster has just taken the address
            }

            @Override
            public void received(Connection from, long group, Packet packet) {}

            @Override
            public void closed(Connection connection, ConnectionHandler.CloseReason reason) {}
        });
    }

    /** Checks whether the server's process is at its address. The result arrives on the node's loop. */
    public void probe(Server server, Consumer<AddressProbe.Answer> onResult) {
        new AddressProbe(
                node.loop(),
                resources.environment().transport(),
                node.cluster(),
                server.id(),
                server.address(),
                resources.incarnation(),
                node.config().electionTimeoutNanos(),
                answer -> onResult.accept(isSelfInstead(server, answer) ? selfInstead() : answer));
    }

    /** Returns whether this member found itself where it expected another one. */
    private boolean isSelfInstead(Server server, AddressProbe.Answer answer) {
        return !server.id().equals(node.self()) && Objects.equals(answer.incarnation(), resources.incarnation());
    }

    private AddressProbe.Answer selfInstead() {
        return new AddressProbe.Answer(
                null,
                false,
                false,
                true,
                "This address belongs to member " + node.self().brief() + ".");
    }
}
