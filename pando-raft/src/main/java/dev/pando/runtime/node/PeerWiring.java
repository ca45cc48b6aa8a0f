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
    private final NodeResources resources;

    PeerWiring(RaftNode node, NodeResources resources) {
        this.node = node;
        this.resources = resources;
    }

    @Override
    public EventLoop loop() {
        return resources.loops().node;
    }

    @Override
    public MemberId self() {
        return node.self();
    }

    @Override
    public long group() {
        return node.group();
    }

    @Override
    public Connection connect(MemberId member, String address, ConnectionHandler handler) {
        return node.components()
                .dialer
                .connect(address, node.components().dialer.hello(node.self(), member), handler);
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
        return node.components().level.committed();
    }

    @Override
    public List<String> hints() {
        return resources.hints();
    }

    @Override
    public void received(Connection connection, MemberId from, Packet packet) {
        node.components().packetRouter.answered(from, packet);
    }

    @Override
    public void unreachable(MemberId member) {
        node.step(new Event.Unreachable(member));
    }

    @Override
    public void reachable(MemberId member) {
        if (member.equals(node.core().leader())) {
            node.components().memberSession.leaderChanged();
            node.components().requests.leaderReachable();
        }
    }

    @Override
    public MemberLogger log() {
        return node.log();
    }

    @Override
    public Backoff backoff() {
        return resources.backoff();
    }
}
