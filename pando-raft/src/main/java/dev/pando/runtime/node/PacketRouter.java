package dev.pando.runtime.node;

import dev.pando.core.Event;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.append.AppendRouter;
import dev.pando.runtime.log.TailServer;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.read.QueryHandler;
import dev.pando.runtime.repair.RepairRequestHandler;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Sends each packet to the part of the node that it is for, if its sender may say such a thing: see {@link RemotePrincipal}. Owned by the
 * node's loop.
 */
final class PacketRouter {
    private final RaftNode node;
    private final PeerConnections links;
    private final AppendRouter appends;
    private final TailServer tails;
    private final QueryHandler queries;
    private final RepairRequestHandler storedReads;

    /** Connections of clients. */
    private final Set<Connection> clients = new LinkedHashSet<>();

    PacketRouter(
            RaftNode node,
            PeerConnections links,
            AppendRouter appends,
            TailServer tails,
            RepairRequestHandler storedReads) {
        this.node = node;
        this.links = links;
        this.appends = appends;
        this.tails = tails;
        this.queries = new QueryHandler(node, node.registry(), node.machines(), node.requests());
        this.storedReads = storedReads;
    }

    /** Somebody has connected to here. */
    void opened(RemotePrincipal caller, Connection connection) {
        MemberId member = caller.member();
        if (member != null) {
            links.inboundOpened(member, caller.process(), caller.level(), connection);
        } else if (caller.equals(RemotePrincipal.CLIENT)) {
            clients.add(connection);
        }
    }

    /** Clients hear who belongs to the cluster now: all that they knew may leave, one after the other. */
    void rosterChanged(Packet.StatusReply status) {
        clients.forEach(client -> node.answer(client, status));
    }

    void closed(RemotePrincipal caller, Connection connection) {
        MemberId member = caller.member();
        if (member != null) {
            links.inboundClosed(member, connection);
        }
        clients.remove(connection);
        appends.connectionClosed(connection);
        tails.connectionClosed(connection);
    }

    /** From a connection that somebody opened to here. */
    void received(Connection connection, RemotePrincipal caller, long group, Packet packet) {
        if (node.isStopped() || group != node.group()) {
            return;
        }
        MemberId member = caller.member();
        if (!caller.knows(node.level().committed())) {
            connection.close(); // it has connected before the level was raised, and hears why when it does so again
        } else if (!caller.maySay(packet)) {
            node.log()
                    .info(
                            "{} said what is not for it to say: {}",
                            connection.remoteAddress(),
                            packet.getClass().getSimpleName());
            connection.close();
        } else if (member != null) {
            fromMember(connection, member, packet);
        } else {
            fromOthers(connection, caller, packet);
        }
    }

    /** From a member to which this one has connected: answers to what it was sent. */
    void answered(MemberId from, Packet packet) {
        if (node.isStopped()) {
            return;
        }
        if (packet instanceof Packet.Raft raft) {
            step(from, raft.message());
        } else if (node.snapshots().received(from, packet)) {
            return;
        } else if (packet instanceof Packet.AppendRefused refused) {
            appends.refused(refused);
        } else if (!(packet instanceof Packet.Refused refused && appends.refused(refused))) {
            node.requests().answered(packet);
        }
    }

    private void fromMember(Connection connection, MemberId sender, Packet packet) {
        if (packet instanceof Packet.Raft raft) {
            step(sender, raft.message());
        } else if (node.snapshots().received(sender, packet)) {
            return;
        } else if (packet instanceof Packet.Append append) {
            appends.fromMember(connection, sender, append);
        } else if (packet instanceof Packet.OpenSession open) {
            appends.openForMember(connection, sender, open);
        } else if (!(packet instanceof Packet.Refused)) { // of a snapshot that is fetched no more
            request(connection, packet);
        }
    }

    private void fromOthers(Connection connection, RemotePrincipal caller, Packet packet) {
        if (packet instanceof Packet.Append append) {
            appends.fromClient(connection, append);
        } else if (packet instanceof Packet.OpenSession open) {
            appends.openForClient(connection, open);
        } else if (packet instanceof Packet.Tail tail) {
            tails.begin(connection, tail);
        } else if (packet instanceof Packet.TailCredit credit) {
            tails.credit(connection, credit);
        } else if (packet instanceof Packet.TailCancel cancel) {
            tails.cancel(connection, cancel);
        } else if (packet instanceof Packet.Query query) {
            queries.fromClient(connection, query);
        } else if (packet instanceof Packet.ReadStored read) {
            if (caller.knows(node.level().now())) {
                storedReads.read(connection, read);
            } else { // what is not committed may be of a level that it does not know
                node.answer(connection, RepairRequestHandler.notStored(read));
            }
        } else if (packet instanceof Packet.TermQuery query) {
            storedReads.term(connection, query);
        } else if (packet instanceof Packet.SnapshotQuery || packet instanceof Packet.SnapshotRead) {
            node.snapshots().asked(connection, caller.process(), packet);
        } else if (packet instanceof Packet.Leave request) {
            leave(connection, request);
        } else {
            request(connection, packet);
        }
    }

    private void step(MemberId sender, Message message) {
        if (message.from().equals(sender) && message.to().equals(node.self()) && !isTooMuch(message)) {
            node.step(new Event.Received(message));
        }
    }

    /** Entries that this member's disk won't take for long. The leader sends them again, and heartbeats in between. */
    private boolean isTooMuch(Message message) {
        return message instanceof Message.AppendRequest request
                && !request.entries().isEmpty()
                && node.isFarBehind();
    }

    private void request(Connection connection, Packet packet) {
        node.requests().handle(packet, answer -> node.answer(connection, answer));
    }

    private void leave(Connection connection, Packet.Leave request) {
        node.tenure().leave().whenComplete((done, failure) -> {
            Packet answer = failure == null
                    ? new Packet.Left(request.requestId())
                    : new Packet.Refused(
                            request.requestId(),
                            new Packet.Refusal(
                                    Packet.Refusal.Code.INVALID, null, String.valueOf(failure.getMessage())));
            connection.send(node.group(), answer);
        });
    }
}
