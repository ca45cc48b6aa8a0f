package dev.pando.runtime.peer;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.peer.InboundConnections.Inbound;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections to the other members. Each member dials every other member for its own requests. Responses return
 * over the same connection, so a member can respond to a leader whose address it does not know yet. If a member has
 * moved and cannot be dialled, messages to it use the connection that it opened to this member.
 *
 * <p>Entries, snapshot chunks and forwarded appends all travel in the direction in which a connection was opened. The
 * opposite direction carries only short packets, so heartbeats and vote requests use it to overtake them.
 *
 * <p>Runs on the node's loop. Other threads also read the {@link IncarnationRegistry} that these connections update.
 */
public final class PeerConnections implements PeerLinks {
    private final NodeContext node;
    private final CommitIndexCoalescer commitUpdates;
    private final Map<MemberId, PeerConnection> outbound = new TreeMap<>();
    private final Map<MemberId, TransitMonitor> transits = new TreeMap<>();
    private final Map<MemberId, String> statedAddresses = new TreeMap<>();

    /** The connections with packets buffered since the last {@link #flush}. */
    private final List<Connection> buffered = new ArrayList<>();

    // Shared by the outbound connections.
    final InboundConnections inbound = new InboundConnections();
    final IncarnationRegistry incarnations;
    final List<String> hints;
    final Connector connector;
    final Listener listener;

    boolean isPaused;

    /** Provides what is needed to open and accept connections. */
    public interface Connector {
        /** Dials the address where a member is expected. The handler runs on the node's loop. */
        Connection connect(MemberId member, String address, ConnectionHandler handler);

        /** Creates the back-off for the attempts to reach one member. */
        Backoff newBackoff();

        /** Returns the committed protocol level. Members that do not support it may not connect. */
        int committedLevel();

        /** Returns the present addresses of the fleet's hosts; none outside a fleet. */
        default Collection<String> fleetHosts() {
            return List.of();
        }
    }

    /** Learns what happens on the connections that this member opens. Called on the node's loop. */
    public interface Listener {
        default void onConnected(MemberId member) {}

        default void onResponse(MemberId from, Packet packet) {}

        /** The process at an address has rejected this member's handshake. */
        default void onRejected(String address, Verdict.Code code) {}

        /** A peer has rejected this process, because another one runs as the same member. May stop the node. */
        default void onDuplicate(Server peer) {}

        /** Recent messages to a member may have been lost. */
        default void onUnreachable(MemberId member) {}

        /** The leader's process seems to have ended. */
        default void onSuspectedDown(MemberId leader) {}
    }

    /** @param hints addresses to try for other members, besides those in the configuration */
    public PeerConnections(
            NodeContext node,
            IncarnationRegistry incarnations,
            List<String> hints,
            Connector connector,
            Listener listener) {
        this.node = node;
        this.incarnations = incarnations;
        this.hints = hints;
        this.connector = connector;
        this.listener = listener;
        this.commitUpdates = new CommitIndexCoalescer(node.loop(), node.config().electionTimeoutNanos(), this::sendNow);
    }

    /** Reports that the process at an address has rejected a connection that another component opened. */
    public void rejectedAt(String address, Verdict.Code code) {
        listener.onRejected(address, code);
    }

    /** Keeps connections to exactly these servers. */
    public void connectTo(List<Server> wanted) {
        outbound.values().removeIf(peer -> {
            boolean unwanted = !wanted.contains(peer.server());
            if (unwanted) {
                peer.close();
            }
            return unwanted;
        });
        for (Server server : wanted) {
            if (!server.id().equals(node.self()) && !outbound.containsKey(server.id())) {
                PeerConnection peer = new PeerConnection(node, this, server, connector.newBackoff());
                outbound.put(server.id(), peer);
                peer.connect();
            }
        }
        statedAddresses.keySet().removeIf(member -> !outbound.containsKey(member) && inbound.from(member) == null);
    }

    /** @param isCommitAwaited whether a client on another member may be waiting for the new commit index */
    public void send(Message message, boolean isCommitAwaited) {
        switch (message) {
            case Message.AppendRequest request -> commitUpdates.sendOrDelay(request, isCommitAwaited);
            case Message.Synced synced -> sendSynced(synced);
            default -> sendNow(message);
        }
    }

    private void sendSynced(Message.Synced synced) {
        if (supportsOneRoundTrip(synced.to())) {
            commitUpdates.announced(synced);
            sendNow(synced);
        }
    }

    /** Returns whether a member is connected, and understands {@link FeatureLevel#ONE_ROUND_TRIP}'s messages. */
    public boolean supportsOneRoundTrip(MemberId member) {
        return level(member) >= FeatureLevel.ONE_ROUND_TRIP;
    }

    /** Sends any delayed commit-index updates now. */
    public void flushCommitIndex() {
        commitUpdates.release();
    }

    private void sendNow(Message message) {
        if (message instanceof Message.AppendRequest request) {
            PeerConnection peer = outbound.get(request.to());
            if (peer != null) {
                overtake(peer, peer.bypass().along(request, peer.roundTrip().waitingNanos()));
                peer.roundTrip().sent(request.lastIndex());
            }
        } else if (message instanceof Message.VoteRequest) {
            PeerConnection peer = outbound.get(message.to());
            if (peer != null) {
                peer.beforeVoteRequest();
            }
            if (isOutboundBusy(message.to())) {
                overtake(peer, message);
            }
        }
        Packet packet = new Packet.Raft(message);
        if (isResponse(message) && sendInbound(message.to(), packet)) {
            return;
        }
        // A member that has moved, or that was removed long ago and still requests votes, can be reached only over the
        // connection that it opened.
        if (isOpen(message.to())) {
            send(message.to(), packet);
        } else if (supportsClusterLevel(message.to())) {
            sendInbound(message.to(), packet);
        }
    }

    /** Sends a message over the connection that the member opened, if the same process is at the end of both. */
    private void overtake(@Nullable PeerConnection peer, @Nullable Message message) {
        Inbound reverse = message == null ? null : inbound.from(message.to());
        if (peer != null && message != null && reverse != null && peer.leadsTo(reverse.incarnation())) {
            buffer(reverse.connection(), new Packet.Raft(message));
        }
    }

    /** Reports data that is crossing slow links to the Raft core. Call before the core's own tick. */
    public void tick() {
        for (MemberId member : outbound.keySet()) {
            transits.computeIfAbsent(member, id -> new TransitMonitor(node, id));
        }
        for (MemberId member : inbound.members()) {
            transits.computeIfAbsent(member, id -> new TransitMonitor(node, id));
        }
        transits.keySet().removeIf(member -> !outbound.containsKey(member) && inbound.from(member) == null);
        transits.forEach((member, transit) -> {
            PeerConnection peer = outbound.get(member);
            Inbound reverse = inbound.from(member);
            transit.tick(peer == null ? null : peer.openConnection(), reverse == null ? null : reverse.connection());
        });
    }

    /** Stops redialling because the ticks stop, and forgets transfer progress, which would be old at the next tick. */
    public void pause() {
        isPaused = true;
        transits.clear();
    }

    /** Ends a {@link #pause}, and makes the connection attempts that it has deferred. */
    public void resume() {
        isPaused = false;
        outbound.values().forEach(PeerConnection::retryIfDeferred);
    }

    @Override
    public boolean isInTransit(MemberId member) {
        TransitMonitor transit = transits.get(member);
        return transit != null && transit.isBusy();
    }

    @Override
    public boolean isOutboundBusy(MemberId member) {
        TransitMonitor transit = transits.get(member);
        return transit != null && transit.isOutboundBusy();
    }

    /** Notes a received vote request, which shows that its sender is not the leader. */
    public void onVoteRequest(Message.VoteRequest request) {
        TransitMonitor transit = transits.get(request.from());
        if (transit != null) {
            transit.onVoteRequest(request);
        }
    }

    /** The cluster's protocol level, committed or not. Members that do not support it get only responses. */
    int clusterLevel() {
        return node.configuration().level();
    }

    /** Whether an inbound peer supports the protocol level, and so may receive entries and vote requests. */
    private boolean supportsClusterLevel(MemberId member) {
        Inbound reverse = inbound.from(member);
        return reverse != null && reverse.level() >= clusterLevel();
    }

    /** Responds over the connection that the request arrived on. Drops the response if that is closed. */
    public void respond(Connection connection, Packet packet) {
        buffer(connection, packet);
    }

    /** Sends over the connection that the other member opened to this one. */
    public boolean sendInbound(MemberId to, Packet packet) {
        Inbound reverse = inbound.from(to);
        return reverse != null && buffer(reverse.connection(), packet);
    }

    /** Queues a packet until the next {@link #flush}. Returns false if the connection does not accept it. */
    boolean buffer(Connection connection, Packet packet) {
        if (!buffered.contains(connection)) {
            buffered.add(connection);
        }
        return connection.gather(node.group(), packet);
    }

    public void flush() {
        for (int i = 0; i < buffered.size(); i++) {
            buffered.get(i).flush();
        }
        buffered.clear();
    }

    @Override
    public boolean send(MemberId to, Packet packet) {
        PeerConnection peer = outbound.get(to);
        return peer != null && peer.send(packet);
    }

    /** Sends over whichever connection there is to a member. */
    public boolean sendEitherWay(MemberId to, Packet packet) {
        return isOpen(to) ? send(to, packet) : sendInbound(to, packet);
    }

    /** Sends to one connected member, chosen by {@code turn}. */
    public boolean sendToAny(int turn, Packet packet) {
        List<PeerConnection> open =
                outbound.values().stream().filter(PeerConnection::isOpen).toList();
        return !open.isEmpty() && open.get(turn % open.size()).send(packet);
    }

    @Override
    public boolean isOpen(MemberId member) {
        PeerConnection peer = outbound.get(member);
        return peer != null && peer.isOpen();
    }

    public boolean isOpenEitherWay(MemberId member) {
        return isOpen(member) || inbound.from(member) != null;
    }

    /** Returns whether a member's process seems to have ended. See {@link DownDetector}. */
    public boolean isDown(MemberId member) {
        PeerConnection peer = outbound.get(member);
        return peer != null && peer.isDown();
    }

    /** Skips the back-off for the members that were down in an earlier term, to find out whether they still are. */
    public void recheckDownMembers() {
        outbound.values().forEach(PeerConnection::recheckIfDown);
    }

    /** Returns the connection that this member opened to another, if it is open. */
    public @Nullable Connection openConnection(MemberId member) {
        PeerConnection peer = outbound.get(member);
        return peer == null ? null : peer.openConnection();
    }

    /** Returns the leader priority that a member announced, or 0 if it is not connected. */
    public int priority(MemberId member) {
        PeerConnection peer = outbound.get(member);
        return peer == null ? 0 : peer.priority();
    }

    /** Returns the highest protocol level that both this member and the other support, or 0 if it is not connected. */
    public int level(MemberId member) {
        PeerConnection peer = outbound.get(member);
        Inbound reverse = inbound.from(member);
        int level = peer == null ? 0 : peer.level();
        // The inbound connection may be a newer process's.
        return reverse == null ? level : Math.min(level, reverse.level());
    }

    /**
     * Returns the protocol level that a member announced, which may exceed this member's, or 0 if it is not connected.
     * For display only: the value may come from another process.
     */
    public int announcedLevel(MemberId member) {
        Inbound reverse = inbound.from(member);
        return reverse == null ? level(member) : reverse.level();
    }

    /**
     * Records an unverified report that a server has moved. Its new address is tried in addition to the old one.
     *
     * @return whether the server is one of this member's peers
     */
    public boolean addressReported(Server server) {
        PeerConnection peer = outbound.get(server.id());
        if (peer != null) {
            peer.reportedAt(server.address());
        }
        return peer != null;
    }

    /** Records the address in a member's handshake, which is empty if the member states none. */
    public void addressStated(MemberId member, String address) {
        if (!address.isEmpty()) {
            statedAddresses.put(member, address);
        }
    }

    /** Returns the address that a member has last stated, or else the listed one. They differ just after a move. */
    public String statedAddress(Server server) {
        return statedAddresses.getOrDefault(server.id(), server.address());
    }

    /** Sends to all connected members except one. */
    public void broadcast(Packet packet, MemberId except) {
        outbound.forEach((member, peer) -> {
            if (!member.equals(except)) {
                peer.send(packet);
            }
        });
    }

    /** Describes a peer's rejection of this member's version or options; empty if there is none. */
    public String describeRejection() {
        return outbound.values().stream()
                .map(PeerConnection::describeRejection)
                .filter(rejection -> !rejection.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Quotes the processes that run at the peers' addresses but cannot act as them; empty if there are none. */
    public String describeUnavailability() {
        StringBuilder text = new StringBuilder();
        for (PeerConnection peer : outbound.values()) {
            text.append(peer.describeUnavailability());
        }
        return text.toString();
    }

    /**
     * Closes the connections of members that do not support the cluster's protocol level, which may just have been
     * raised. They learn the reason when they reconnect.
     *
     * @param committed the level below which inbound connections are closed too
     */
    void closeBelow(int level, int committed) {
        outbound.values().forEach(peer -> peer.closeBelow(level));
        inbound.closeBelow(committed);
    }

    /** Returns the recent round-trip time of append requests to a member, or -1 if it is unknown. */
    public long roundTripMicros(MemberId member) {
        PeerConnection peer = outbound.get(member);
        return peer == null ? -1 : peer.roundTrip().micros();
    }

    /** @param level the highest protocol level that the peer supports */
    public void inboundOpened(MemberId from, long incarnation, int level, Connection connection) {
        if (level < connector.committedLevel()) {
            connection.close(); // the level was raised after the handshake
        } else {
            inbound.opened(from, new Inbound(connection, incarnation, level));
            PeerConnection peer = outbound.get(from);
            if (peer != null) {
                peer.onInboundOpened(incarnation);
            }
        }
    }

    public void inboundClosed(MemberId from, Connection connection) {
        inbound.closed(from, connection);
        PeerConnection peer = outbound.get(from);
        if (peer != null && inbound.from(from) == null) {
            peer.onInboundClosed();
        }
    }

    /** Redials a member to learn which process is at its address, because another process claims to be it. */
    public void verifyIncarnation(MemberId member, long incarnation) {
        PeerConnection peer = outbound.get(member);
        if (peer != null && peer.isOpen() && incarnations.suspect(member, incarnation)) {
            peer.reconnect();
        }
    }

    public void close() {
        new ArrayList<>(outbound.values()).forEach(PeerConnection::close);
        outbound.clear();
        inbound.clear();
        transits.clear();
        commitUpdates.clear();
    }

    private static boolean isResponse(Message message) {
        return message instanceof Message.AppendResponse || message instanceof Message.VoteResponse;
    }
}
