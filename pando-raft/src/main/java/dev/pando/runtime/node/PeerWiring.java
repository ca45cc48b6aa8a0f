package dev.pando.runtime.node;

import dev.pando.InvalidDataException;
import dev.pando.core.Event;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.transport.Backoff;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import java.util.List;

/** Connects {@link PeerConnections} to the node. */
final class PeerWiring implements PeerConnections.Wiring {
    private final RaftNode node;
    private final NodeResources parts;

    PeerWiring(RaftNode node, NodeResources parts) {
        this.node = node;
        this.parts = parts;
    }

    @Override
    public EventLoop loop() {
        return parts.loop();
    }

    @Override
    public MemberId self() {
        return parts.self();
    }

    @Override
    public long group() {
        return parts.group();
    }

    @Override
    public Connection connect(MemberId member, String address, ConnectionHandler handler) {
        return node.dialer().connect(address, node.dialer().hello(parts.self(), member), handler);
    }

    @Override
    public void isCopy(String detail) {
        node.fail(new InvalidDataException(
                detail + " This process has stopped. To add another member, join with an empty data directory."));
    }

    @Override
    public int level() {
        return node.configuration().level();
    }

    @Override
    public int committedLevel() {
        return node.level().committed();
    }

    @Override
    public List<String> hints() {
        return parts.hints();
    }

    @Override
    public void received(Connection connection, MemberId from, Packet packet) {
        node.packetRouter().answered(from, packet);
    }

    @Override
    public void unreachable(MemberId member) {
        node.step(new Event.Unreachable(member));
    }

    @Override
    public void reachable(MemberId member) {
        if (member.equals(node.core().leader())) {
            node.memberSession().leaderChanged();
            node.requests().leaderReachable();
        }
    }

    @Override
    public MemberLogger log() {
        return node.log();
    }

    @Override
    public Backoff backoff() {
        return parts.backoff();
    }
}
