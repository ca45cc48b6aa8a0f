package dev.pando.runtime.peer;

import dev.pando.core.entry.Entries;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.internal.EventLoop;
import dev.pando.internal.LogThrottle;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.transport.Backoff;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The connections to the other members. Each member dials every other member for its own requests. Responses return
 * over the same connection, so a member can respond to a leader whose address it does not know yet. If a member has
 * moved and cannot be dialled, messages to it use the connection that it opened to this member.
 *
 * <p>Runs on the node's loop; {@link IncarnationRegistry} is also read by other threads.
 */
public final class PeerConnections {
    private final Wiring wiring;
    private final Map<MemberId, Link> links = new TreeMap<>();

    /** The latest connection that each other member opened to this one. */
    private final Map<MemberId, Incoming> inbound = new TreeMap<>();

    /** The connections with packets buffered since the last {@link #flush}. */
    private final List<Connection> buffered = new ArrayList<>();

    private final IncarnationRegistry incarnations;
    private final CommitIndexCoalescer commitUpdates;

    /** A connection that another member's process opened to this one. */
    private record Incoming(Connection connection, long incarnation, int level) {}

    /** What the connections need from their node. */
    public interface Wiring {
        EventLoop loop();

        MemberId self();

        long group();

        /** Dials the address where a member is expected. The handler runs on the loop. */
        Connection connect(MemberId member, String address, ConnectionHandler handler);

        void received(Connection connection, MemberId from, Packet packet);

        /** Reports that recent messages to this member may have been lost. */
        void unreachable(MemberId member);

        /** A connection to this member has opened. */
        void reachable(MemberId member);

        /** Reports that a peer rejected this process as a copy of a member that runs elsewhere. */
        void isCopy(String detail);

        /** The cluster's protocol level, committed or not. Members that do not support it get only responses. */
        int level();

        /** The committed protocol level. Members that do not support it may not connect. */
        int committedLevel();

        /** Addresses to try for other members, besides those in the configuration. */
        List<String> hints();

        /** The member's logger. */
        MemberLogger log();

        /** Creates the back-off between connection attempts. */
        Backoff backoff();
    }

    public PeerConnections(Wiring wiring, IncarnationRegistry incarnations) {
        this.wiring = wiring;
        this.incarnations = incarnations;
        this.commitUpdates = new CommitIndexCoalescer(wiring.loop(), this::sendNow);
    }

    /** Keeps connections to exactly these servers. */
    public void connectTo(List<Server> wanted) {
        links.values().removeIf(link -> {
            boolean unwanted = wanted.stream().noneMatch(link::isTo);
            if (unwanted) {
                link.close();
            }
            return unwanted;
        });
        for (Server server : wanted) {
            if (!server.id().equals(wiring.self()) && !links.containsKey(server.id())) {
                Link link = new Link(server);
                links.put(server.id(), link);
                link.connect();
            }
        }
    }

    /** @param isCommitAwaited whether a client on another member may be waiting for the new commit index */
    public void send(Message message, boolean isCommitAwaited) {
        if (!(message instanceof Message.AppendRequest request && commitUpdates.holds(request, isCommitAwaited))) {
            sendNow(message);
        }
    }

    /** Sends any delayed commit-index updates now. */
    public void tellCommitted() {
        commitUpdates.release();
    }

    private void sendNow(Message message) {
        if (message instanceof Message.AppendRequest request) {
            Link link = links.get(request.to());
            if (link != null) {
                link.roundTrip.asked(request.lastIndex());
            }
        }
        Packet packet = new Packet.Raft(message);
        if (isAnswer(message) && sendBack(message.to(), packet)) {
            return;
        }
        // A member that has moved, or that was removed long ago and still requests votes, can be reached only over the
        // connection that it opened.
        if (isOpen(message.to())) {
            send(message.to(), packet);
        } else if (knowsLevel(message.to())) {
            sendBack(message.to(), packet);
        }
    }

    /** Whether an inbound peer supports the protocol level, and so may receive entries and vote requests. */
    private boolean knowsLevel(MemberId member) {
        Incoming back = inbound.get(member);
        return back != null && back.level >= wiring.level();
    }

    /** Responds over the connection that the request arrived on. Drops the response if that is closed. */
    public void answer(Connection connection, Packet packet) {
        gather(connection, packet);
    }

    /** Sends over the connection that the other member opened to this one. */
    private boolean sendBack(MemberId to, Packet packet) {
        Incoming back = inbound.get(to);
        return back != null && gather(back.connection, packet);
    }

    private boolean gather(Connection connection, Packet packet) {
        if (!buffered.contains(connection)) {
            buffered.add(connection);
        }
        return connection.gather(wiring.group(), packet);
    }

    /** Flushes all buffered packets. */
    public void flush() {
        for (int i = 0; i < buffered.size(); i++) {
            buffered.get(i).flush();
        }
        buffered.clear();
    }

    /** Sends over the connection that this member opened to the other. */
    public boolean send(MemberId to, Packet packet) {
        Link link = links.get(to);
        return link != null && link.send(packet);
    }

    /** Sends over whichever connection there is to a member. */
    public boolean sendEitherWay(MemberId to, Packet packet) {
        return isOpen(to) ? send(to, packet) : sendBack(to, packet);
    }

    /** Sends to one connected member, chosen by {@code turn}. */
    public boolean sendToAnybody(int turn, Packet packet) {
        List<Link> open = links.values().stream().filter(link -> link.open).toList();
        return !open.isEmpty() && open.get(turn % open.size()).send(packet);
    }

    public boolean isOpen(MemberId member) {
        Link link = links.get(member);
        return link != null && link.open;
    }

    /** Returns the leader priority that a member announced, or 0 if it is not connected. */
    public int priority(MemberId member) {
        Link link = links.get(member);
        return link != null && link.open ? link.priority : 0;
    }

    /** Returns the highest protocol level that both this member and the other support, or 0 if it is not connected. */
    int level(MemberId member) {
        Link link = links.get(member);
        Incoming back = inbound.get(member);
        int there = link != null && link.open ? link.level : 0;
        return back == null ? there : Math.min(there, back.level); // the inbound connection may be a newer process's
    }

    /**
     * Returns the protocol level that a member announced, which may exceed this member's, or 0 if it is not connected.
     * For display only: the value may come from another process.
     */
    public int saidLevel(MemberId member) {
        Incoming back = inbound.get(member);
        return back == null ? level(member) : back.level;
    }

    /**
     * Records an unverified report that a server has moved. Its new address is tried in addition to the old one.
     *
     * @return whether the server is one of this member's peers
     */
    public boolean heardOf(Server server) {
        Link link = links.get(server.id());
        if (link != null) {
            link.heardOfAt(server.address());
        }
        return link != null;
    }

    /** Sends to all connected members except one. */
    public void spread(Packet packet, MemberId except) {
        links.forEach((member, link) -> {
            if (!member.equals(except)) {
                link.send(packet);
            }
        });
    }

    /** Describes a peer's rejection of this member's version or options; empty if there is none. */
    public String refusal() {
        return links.values().stream()
                .filter(link -> link.refusal != null)
                .map(link -> " Member " + link.server.id().brief() + " at " + link.server.address()
                        + " rejects this member: " + link.refusal)
                .findFirst()
                .orElse("");
    }

    /**
     * Closes the connections of members that do not support the cluster's protocol level, which may just have been
     * raised. They learn the reason when they reconnect.
     *
     * @param committed the level below which inbound connections are closed too
     */
    void closeBelow(int level, int committed) {
        links.values().forEach(link -> link.closeBelow(level));
        inbound.values().removeIf(incoming -> {
            boolean isBelow = incoming.level < committed;
            if (isBelow) {
                incoming.connection.close();
            }
            return isBelow;
        });
    }

    /** Returns the recent round-trip time of append requests to a member, or -1 if it is unknown. */
    public long roundTripMicros(MemberId member) {
        Link link = links.get(member);
        return link == null ? -1 : link.roundTrip.micros();
    }

    /** @param level the highest protocol level that the peer supports */
    public void inboundOpened(MemberId from, long incarnation, int level, Connection connection) {
        if (level < wiring.committedLevel()) {
            connection.close(); // the level was raised after the handshake
        } else {
            inbound.put(from, new Incoming(connection, incarnation, level));
            Link link = links.get(from);
            if (link != null) {
                link.isThere();
            }
        }
    }

    public void inboundClosed(MemberId from, Connection connection) {
        Incoming latest = inbound.get(from);
        if (latest != null && latest.connection.equals(connection)) {
            inbound.remove(from);
        }
    }

    /** Redials a member to learn which process is at its address, because another process claims to be it. */
    public void findOut(MemberId member, long incarnation) {
        Link link = links.get(member);
        if (link != null && link.open && incarnations.doubt(member, incarnation)) {
            link.reconnect();
        }
    }

    public void close() {
        new ArrayList<>(links.values()).forEach(Link::close);
        links.clear();
        inbound.clear();
        commitUpdates.clear();
    }

    private static boolean isAnswer(Message message) {
        return message instanceof Message.AppendResponse || message instanceof Message.VoteResponse;
    }

    /** The outbound connection to one member, reopened whenever it is lost. */
    private final class Link implements ConnectionHandler {
        /** How long a running connection attempt may continue before a new one replaces it. */
        private static final long GRACE_NANOS = 500_000_000;

        private final Server server;
        private @Nullable Connection connection;
        private boolean open;
        private boolean closed;
        private final Backoff backoff = wiring.backoff();
        private final RttEstimator roundTrip = new RttEstimator(wiring.loop());
        private final LogThrottle throttle = new LogThrottle(wiring.loop());

        /** Connection attempts since the connection was last open. */
        private int attempts;

        /** The peer's leader priority. */
        private int priority;

        /** The highest protocol level that both ends support. */
        private int level;

        /** The address of the last attempt. */
        private String tried = "";

        /** The address that the peer has reportedly moved to; null if there is none. */
        private @Nullable String elsewhere;

        /** Why the peer rejects this member until a version or an option changes; null if it does not. */
        private @Nullable String refusal;

        /** Whether this member closed the connection in order to reopen it at once. */
        private boolean isReconnecting;

        /** The timer of the next attempt; null while the connection is open or being opened. */
        private EventLoop.@Nullable Timer again;

        Link(Server server) {
            this.server = server;
        }

        boolean isTo(Server other) {
            return server.equals(other);
        }

        /** Dials the member, alternating between its known address and the hinted ones. */
        void connect() {
            again = null;
            if (!closed) {
                List<String> hints = new ArrayList<>(wiring.hints());
                if (elsewhere != null) {
                    hints.add(0, elsewhere);
                }
                int turn = attempts++ % (2 * hints.size() + 1);
                tried = turn % 2 == 0 ? server.address() : hints.get(turn / 2);
                connection = wiring.connect(server.id(), tried, this);
            }
        }

        void heardOfAt(String address) {
            elsewhere = address.equals(server.address()) ? null : address;
        }

        /**
         * Skips the back-off because the member has just connected to this one. A leader receives forwarded requests
         * only over this outbound connection.
         */
        void isThere() {
            if (open) {
                return;
            }
            backoff.reset();
            attempts = 0;
            if (again != null) {
                again.cancel();
                connect();
                return;
            }
            Connection attempt = connection; // may be dialling another address, or have begun during the outage
            wiring.loop().schedule(GRACE_NANOS, () -> {
                if (!open && !closed && connection != null && connection.equals(attempt)) {
                    reconnect();
                }
            });
        }

        void reconnect() {
            if (connection != null) {
                isReconnecting = true;
                drop(connection);
            }
        }

        boolean send(Packet packet) {
            if (!open || connection == null) {
                return false;
            }
            if (gather(connection, packet)) {
                return true;
            }
            // The connection is lost or the peer is not reading, so recent messages may be lost. Dropping the
            // connection reports that once instead of on every send.
            drop(connection);
            return false;
        }

        private void drop(Connection lost) {
            open = false;
            lost.close();
            wiring.unreachable(server.id());
        }

        void closeBelow(int clusterLevel) {
            if (open && connection != null && level < clusterLevel) {
                drop(connection);
            }
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            if (welcome.level() < wiring.level()) {
                opened.close(); // the level was raised during the handshake
                return;
            }
            backoff.reset();
            roundTrip.lost();
            throttle.reset();
            attempts = 0;
            open = !closed;
            if (open) {
                refusal = null;
                priority = welcome.priority();
                level = welcome.level();
                incarnations.found(server.id(), welcome.incarnation());
                dropOthers(welcome.incarnation());
                wiring.reachable(server.id());
            }
        }

        /**
         * Closes an inbound connection from another incarnation: the process at the member's address is the real one.
         */
        private void dropOthers(long incarnation) {
            Incoming other = inbound.get(server.id());
            if (other != null && other.incarnation != incarnation) {
                inbound.remove(server.id());
                other.connection.close();
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (!closed && group == wiring.group()) {
                if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendResponse answer) {
                    roundTrip.answered(answer.success(), answer.index());
                }
                wiring.received(from, server.id(), packet);
            }
        }

        @Override
        public void closed(Connection old, CloseReason reason) {
            boolean wasOpen = open;
            open = false;
            connection = null;
            if (closed) {
                return;
            }
            if (isReconnecting) {
                isReconnecting = false;
                connect();
                return;
            }
            incarnations.gone(server.id());
            if (reason.refusal() == Verdict.Code.COPY) {
                wiring.isCopy(reason.detail());
                return;
            }
            refusal = needsOperator(reason) ? reason.detail() : null;
            logFailure(reason);
            if (wasOpen) {
                wiring.unreachable(server.id());
            }
            again = wiring.loop().schedule(backoff.nextDelayNanos(), this::connect);
        }

        /** Logs a failed attempt, at growing intervals. Failures at hinted addresses are expected and not logged. */
        private void logFailure(CloseReason reason) {
            if (tried.equals(server.address()) && throttle.isDue()) {
                wiring.log()
                        .say(
                                needsOperator(reason) ? Level.WARN : Level.INFO,
                                null,
                                "No connection to member {} at {}: {}",
                                server.id().brief(),
                                server.address(),
                                reason.detail());
            }
        }

        /** Whether the rejection lasts until an operator changes a version or an option. */
        private static boolean needsOperator(CloseReason reason) {
            return reason.refusal() == Verdict.Code.LEVEL || reason.refusal() == Verdict.Code.OPTIONS;
        }

        void close() {
            closed = true;
            open = false;
            incarnations.gone(server.id());
            if (connection != null) {
                connection.close();
            }
        }
    }

    /** Wraps a handler so that its methods run on a loop. */
    public static ConnectionHandler on(EventLoop loop, ConnectionHandler handler) {
        return new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                loop.execute(() -> handler.opened(connection, welcome));
            }

            @Override
            public void received(Connection connection, long group, Packet packet) {
                loop.admit(weight(packet), () -> handler.received(connection, group, packet));
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                loop.execute(() -> handler.closed(connection, reason));
            }
        };
    }

    /** Estimates the memory that a packet holds, in bytes. */
    public static long weight(Packet packet) {
        long bytes = 256;
        if (packet instanceof Packet.Append append) {
            for (byte[] payload : append.payloads()) {
                bytes += payload.length + 16;
            }
        } else if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendRequest request) {
            bytes += Entries.bytesOf(request.entries());
        }
        return bytes;
    }
}
