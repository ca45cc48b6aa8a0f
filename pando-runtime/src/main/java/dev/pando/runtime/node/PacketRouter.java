package dev.pando.runtime.node;

import dev.pando.access.AccessControl;
import dev.pando.access.Permission;
import dev.pando.core.Event;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.channel.ClientShare;
import dev.pando.runtime.authorization.ClientCaller;
import dev.pando.runtime.authorization.OpenClientRequests;
import dev.pando.runtime.authorization.RemotePrincipal;
import dev.pando.runtime.authorization.RequestGate;
import dev.pando.runtime.authorization.RequestRoles;
import dev.pando.runtime.authorization.WitnessGate;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.log.TailServer;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.quiescence.Quiescence;
import dev.pando.runtime.read.QueryHandler;
import dev.pando.runtime.repair.RepairRequestHandler;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Routes each received packet to the component that handles it, provided that {@link RemotePrincipal} authorizes the
 * sender. Runs on the node's event loop.
 */
final class PacketRouter {
    private static final String STEPPING_ASIDE =
            "has restarted, and no voter has confirmed the results that it has replayed. The request needs another member.";

    private final NodeContext node;
    private final NodeComponents components;
    private final TailServer tails;
    private final QueryHandler queries;
    private final RepairRequestHandler repairRequests;

    private final RequestGate gate;
    private final OpenClientRequests openRequests;

    private final ClientRedirects redirects;
    private final boolean isWitness;

    private final Map<Connection, Client> clients = new LinkedHashMap<>();

    private record Client(ClientCaller caller, ClientShare share) {}

    PacketRouter(NodeContext node, NodeResources resources, NodeComponents components) {
        this.node = node;
        this.components = components;
        this.tails = new TailServer(node, components.requests, components.dispatcher);
        this.queries = new QueryHandler(node, components.registry, components.machines, components.requests);
        this.repairRequests = new RepairRequestHandler(node, resources, components.repairCoordinator);
        AccessControl access = resources.access();
        // Without a policy, roles serve only the audit log, and must not wake the monitor of stuck calls.
        CallTracker calls = access.isEnabled() ? resources.loops().codecCalls : new CallTracker();
        RequestRoles roles = new RequestRoles(components.registry, components.validator, calls, node.log());
        String group = Objects.requireNonNullElse(resources.environment().groupName(), Permission.NO_GROUP);
        this.gate = new RequestGate(node, access, group, roles);
        this.redirects = new ClientRedirects(node);
        this.isWitness = node.config().isWitness();
        this.openRequests = new OpenClientRequests(node, access, gate, queries, tails, components.exports);
    }

    /** @param address the caller's own address, from its handshake */
    void opened(RemotePrincipal caller, String address, Connection connection) {
        MemberId member = caller.member();
        if (member != null) {
            components.peers.addressStated(member, address);
            components.peers.inboundOpened(member, caller.process(), caller.level(), connection);
        }
    }

    void clientOpened(ClientCaller caller, ClientShare share) {
        clients.put(caller.connection(), new Client(caller, share));
    }

    boolean hasClients() {
        return !clients.isEmpty();
    }

    /** Pushes the new membership to all clients, because every member that a client knows may eventually leave. */
    void rosterChanged(Packet.StatusReply status) {
        clients.forEach((connection, client) -> {
            if (gate.maySeeStatus(client.caller())) {
                node.respond(connection, gate.redact(client.caller(), withSlowQueries(client.caller(), status)));
            }
        });
    }

    /** Called when the node stops. */
    void close() {
        openRequests.close();
    }

    void closed(RemotePrincipal caller, Connection connection) {
        MemberId member = caller.member();
        if (member != null) {
            components.peers.inboundClosed(member, connection);
        }
        clients.remove(connection);
        openRequests.forget(connection);
        components.appends.connectionClosed(connection);
        tails.connectionClosed(connection);
        components.exports.connectionClosed(connection);
        queries.connectionClosed(connection);
    }

    /** Handles a packet from a remote client, if the client has the role for it. */
    void receivedFromClient(ClientCaller client, long group, Packet packet) {
        if (node.isStopped() || group != node.group() || !clients.containsKey(client.connection())) {
            return;
        }
        if (!RemotePrincipal.CLIENT.maySend(packet)) {
            disconnect(client.connection(), packet);
            return;
        }
        if (isWitness && !WitnessGate.serves(packet)) {
            redirects.redirect(client.connection(), packet, WitnessGate.REASON);
            return;
        }
        if (components.readiness.isSteppingAside() && ClientRedirects.needsConfirmedState(packet)) {
            redirects.redirect(client.connection(), packet, STEPPING_ASIDE);
            return;
        }
        openRequests.track(client, packet);
        Packet admitted = gate.admit(client, packet);
        if (admitted != null) {
            received(client.connection(), RemotePrincipal.CLIENT, group, admitted);
        }
    }

    /** Handles a packet that needs no check of roles: it is from a member or this process, or has passed the gate. */
    void received(Connection connection, RemotePrincipal caller, long group, Packet packet) {
        if (node.isStopped() || group != node.group()) {
            return;
        }
        MemberId member = caller.member();
        if (!caller.supports(components.level.committed())) {
            connection.close(); // connected before the level was raised; its next handshake is told why
        } else if (!caller.maySend(packet)) {
            disconnect(connection, packet);
        } else if (rejectsSnapshotRequest(packet, response -> node.respond(connection, response))) {
            return;
        } else if (member != null) {
            fromMember(connection, member, packet);
        } else {
            fromOthers(connection, caller, packet);
        }
    }

    private void disconnect(Connection connection, Packet forbidden) {
        node.log()
                .info(
                        "Closing the connection from {}: it is not authorized to send a packet of type {}.",
                        connection.remoteAddress(),
                        forbidden.getClass().getSimpleName());
        connection.close();
    }

    /** Handles a packet from an outbound connection to a member: a response to something that this member sent. */
    void onResponse(MemberId from, Packet packet) {
        if (node.isStopped()) {
            return;
        }
        if (packet instanceof Packet.Raft raft) {
            step(from, raft.message());
        } else if (isForQuiescence(from, packet)
                || rejectsSnapshotRequest(packet, response -> node.sendTo(from, response))
                || components.snapshots.received(from, packet)) {
            return;
        } else if (packet instanceof Packet.AppendRefused refused) {
            components.appends.rejected(refused);
        } else if (!(packet instanceof Packet.Refused refused && components.appends.rejected(refused))) {
            components.requests.onResponse(packet);
        }
    }

    private void fromMember(Connection connection, MemberId sender, Packet packet) {
        if (packet instanceof Packet.Raft raft) {
            step(sender, raft.message());
        } else if (isForQuiescence(sender, packet) || components.snapshots.received(sender, packet)) {
            return;
        } else if (packet instanceof Packet.Append append) {
            components.appends.fromMember(connection, sender, append);
        } else if (packet instanceof Packet.ReadIndex read && read.forwarded()) {
            components.requests.requestReadIndex(sender, read, response -> node.respond(connection, response));
        } else if (packet instanceof Packet.OpenSession open) {
            components.appends.openForMember(connection, sender, open);
        } else if (packet instanceof Packet.Registered registered) {
            components.registrations.update(sender, registered.machines());
            if (components.machines != null) { // no skip or activation may rest on an earlier process's status
                components.poller.reconnected(sender);
            }
            components.activation.onRegistration();
            components.catalog.tick(); // the member's first command may follow at once
        } else if (packet instanceof Packet.Checksums checksums) {
            if (components.divergence != null) {
                components.divergence.received(sender, checksums);
            }
        } else if (packet instanceof Packet.CloseSession close) {
            components.appends.closeForMember(connection, close);
        } else if (!(packet instanceof Packet.Refused)) { // a rejection here is for an abandoned snapshot fetch
            request(connection, packet);
        }
    }

    private void fromOthers(Connection connection, RemotePrincipal caller, Packet packet) {
        if (packet instanceof Packet.Append append) {
            components.appends.fromClient(connection, append);
        } else if (packet instanceof Packet.OpenSession open) {
            components.appends.openForClient(connection, open);
        } else if (packet instanceof Packet.CloseSession close) {
            components.appends.closeForClient(connection, close, components.sessionCleanup.beforeClosing(close));
        } else if (packet instanceof Packet.Tail tail) {
            tails.begin(connection, shareOf(connection), tail);
        } else if (packet instanceof Packet.TailCredit credit) {
            tails.credit(connection, credit);
        } else if (packet instanceof Packet.TailCancel cancel) {
            tails.cancel(connection, cancel);
            queries.withdraw(connection, cancel.requestId());
        } else if (components.exports.received(connection, shareOf(connection), packet)) {
            return;
        } else if (packet instanceof Packet.Query query) {
            queries.fromClient(connection, shareOf(connection), query);
        } else if (packet instanceof Packet.ReadStored read) {
            if (caller.supports(components.level.current())) {
                repairRequests.read(connection, read);
            } else { // uncommitted entries may need a protocol level that the caller does not support
                node.respond(connection, RepairRequestHandler.notStored(read));
            }
        } else if (packet instanceof Packet.TermQuery query) {
            repairRequests.term(connection, query);
        } else if (packet instanceof Packet.SnapshotQuery || packet instanceof Packet.SnapshotRead) {
            components.snapshots.serveRepair(connection, caller.process(), packet);
        } else if (packet instanceof Packet.Skip skip) {
            components.skips.fromClient(skip, response -> node.respond(connection, response));
        } else if (packet instanceof Packet.ForceSkip skip) {
            components.skips.fromClient(skip, response -> node.respond(connection, response));
        } else if (packet instanceof Packet.PostponeDeadline postponement) {
            components.skips.fromClient(postponement, response -> node.respond(connection, response));
        } else if (packet instanceof Packet.Compact compact) {
            components.compactions.fromClient(connection, compact);
        } else if (packet instanceof Packet.Leave request) {
            leave(connection, request);
        } else {
            request(connection, packet);
        }
    }

    /** Keeps a wrong state from spreading to other members and into backups, also by transfers in flight. */
    private boolean rejectsSnapshotRequest(Packet packet, Consumer<Packet> reply) {
        long requestId;
        if (packet instanceof Packet.SnapshotQuery query) {
            requestId = query.requestId();
        } else if (packet instanceof Packet.ExportOpen open) {
            requestId = open.requestId();
        } else if (packet instanceof Packet.SnapshotRead read) {
            requestId = read.requestId();
        } else if (packet instanceof Packet.ExportRead read) {
            requestId = read.requestId();
        } else {
            return false;
        }
        boolean isWrong = components.machines != null && components.machines.isSnapshotWrong();
        if (isWrong) {
            reply.accept(Rejections.response(
                    requestId, Packet.Refusal.Code.HALTED, "This member's state has diverged. Use another member."));
        }
        return isWrong;
    }

    private ClientShare shareOf(Connection connection) {
        Client client = clients.get(connection);
        return client == null ? ClientShare.UNLIMITED : client.share();
    }

    /** Lets a member's packet wake a quiescent replica. Returns whether the packet needs no further handling. */
    private boolean isForQuiescence(MemberId sender, Packet packet) {
        return components.quiescence != null
                ? components.quiescence.received(sender, packet)
                : Quiescence.isOwn(packet);
    }

    private void step(MemberId sender, Message message) {
        if (!message.from().equals(sender) || !message.to().equals(node.self())) {
            return;
        }
        if (!shouldDrop(message)) {
            if (message instanceof Message.VoteRequest request) {
                components.peers.onVoteRequest(request);
            }
            components.readiness.received(message);
            node.step(new Event.Received(message));
        } else if (message instanceof Message.AppendRequest request && commitsHeldEntries(request)) {
            components.readiness.received(request);
            node.step(new Event.Received(withoutEntries(request)));
        }
    }

    /**
     * Whether a request may commit entries that this member already has, and that its callers may await. After a leader
     * change, it can be the only such request for as long as this member's disk is full.
     */
    private boolean commitsHeldEntries(Message.AppendRequest request) {
        return request.previousIndex() <= node.core().lastIndex()
                && Math.min(request.commitIndex(), request.previousIndex()) > node.commitIndex();
    }

    private static Message withoutEntries(Message.AppendRequest request) {
        return new Message.AppendRequest(
                request.from(),
                request.to(),
                request.term(),
                request.previousIndex(),
                request.previousTerm(),
                List.of(),
                request.commitIndex(),
                0, // confirming the round could tell the leader that a removal in the entries has arrived
                request.leaseFree());
    }

    /**
     * Whether the message carries entries that must be dropped because this member's disk is too far behind. The leader
     * resends them and sends heartbeats in the meantime.
     */
    private boolean shouldDrop(Message message) {
        return message instanceof Message.AppendRequest request
                && !request.entries().isEmpty()
                && node.isFarBehind();
    }

    private void request(Connection connection, Packet packet) {
        Client client = clients.get(connection);
        components.requests.handle(
                packet,
                response -> node.respond(connection, client == null ? response : forClient(client.caller(), response)));
    }

    private Packet forClient(ClientCaller client, Packet response) {
        return gate.redact(client, withSlowQueries(client, response));
    }

    private Packet withSlowQueries(ClientCaller client, Packet response) {
        if (response instanceof Packet.StatusReply status && status.requestId() == StatusPoller.PING_ID) {
            return queries.slowQueryReport(client.connection()).addTo(status);
        }
        return response;
    }

    private void leave(Connection connection, Packet.Leave request) {
        components.lifecycle.leaveForOperator().whenComplete((done, failure) -> {
            Packet response = failure == null
                    ? new Packet.Left(request.requestId())
                    : Rejections.response(
                            request.requestId(), Packet.Refusal.Code.INVALID, Failures.messageOf(failure));
            connection.send(node.group(), response);
        });
    }
}
