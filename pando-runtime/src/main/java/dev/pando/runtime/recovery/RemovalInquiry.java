package dev.pando.runtime.recovery;

import dev.pando.core.Event;
import dev.pando.core.message.Message;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A member that returns after a long absence may have been removed from its cluster. The Raft core asks about that only
 * the members that it knows, but newer members may have taken over all of their addresses. When {@link RecoveryGuard}
 * sees such a newer member, this class asks it instead, and passes the response to the core. Runs on the node's event
 * loop.
 */
final class RemovalInquiry implements AddressSweep.Listener {
    private final NodeContext node;
    private final Transport transport;
    private final PeerDialer dialer;

    /** The addresses that were tried during the last election timeout. */
    private final Set<String> recentlyTried = new HashSet<>();

    RemovalInquiry(NodeContext node, Transport transport, PeerDialer dialer) {
        this.node = node;
        this.transport = transport;
        this.dialer = dialer;
    }

    /** Asks the member that runs where a peer was expected, unless this member has a leader. */
    void askAt(String address) {
        if (node.core().leader() != null || recentlyTried.contains(address)) {
            return;
        }
        long timeoutNanos = node.config().electionTimeoutNanos();
        recentlyTried.add(address);
        node.loop().schedule(timeoutNanos, () -> recentlyTried.remove(address));
        new AddressSweep(node.loop(), transport, timeoutNanos, this).visit(List.of(address));
    }

    @Override
    public void onMember(String address, Verdict.Welcome welcome) {
        boolean isUnknownPeer = welcome.cluster().equals(node.cluster())
                && !welcome.member().equals(node.self())
                && !node.configuration().contains(welcome.member());
        if (isUnknownPeer && !node.isStopped()) {
            Connection connection = dialer.connectAsMember(welcome.member(), address, new Exchange());
            // A member that knows of no removal does not respond.
            node.loop().schedule(node.config().electionTimeoutNanos(), connection::close);
        }
    }

    @Override
    public void onDone() {}

    private final class Exchange implements ConnectionHandler {
        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {
            Message inquiry = new Message.Inquiry(node.self(), welcome.member(), node.term());
            connection.send(node.group(), new Packet.Raft(inquiry));
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (packet instanceof Packet.Raft raft
                    && raft.message() instanceof Message.Removed removed
                    && removed.to().equals(node.self())
                    && !node.isStopped()) {
                node.step(new Event.Received(removed));
            }
        }

        @Override
        public void closed(Connection connection, ConnectionHandler.CloseReason reason) {}
    }
}
