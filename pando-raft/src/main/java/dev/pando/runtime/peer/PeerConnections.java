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
 * The connections to the other members. Each member connects to every other for its own requests; the answers come back
 * over the same connection, so that a member can answer a leader whose address it was not yet told. Where a member can't be
 * reached at its address, since it has moved, messages to it go over the connection that it has opened to here.
 *
 * <p>Owned by the node's loop, but for what {@link IncarnationRegistry} says of other threads.
 */
public final class PeerConnections {
    private final Wiring wiring;
    private final Map<MemberId, Link> links = new TreeMap<>();

    /** The connections that others opened to here, the latest of each. */
    private final Map<MemberId, Incoming> inbound = new TreeMap<>();

    /** Those over which something was sent since the last {@link #flush}. */
    private final List<Connection> gathered = new ArrayList<>();

    private final IncarnationRegistry processes;
    private final CommitIndexCoalescer news;

    /** A connection that another member's process opened to here. */
    private record Incoming(Connection connection, long incarnation, int level) {}

    /** What links need of their node. */
    public interface Wiring {
        EventLoop loop();

        MemberId self();

        long group();

        /** Opens a connection to where a member should be; the handler's calls come on the loop. */
        Connection connect(MemberId member, String address, ConnectionHandler handler);

        void received(Connection connection, MemberId from, Packet packet);

        /** Nothing sent to this member lately may have arrived. */
        void unreachable(MemberId member);

        /** A connection to this member has opened. */
        void reachable(MemberId member);

        /** The other end says that this process is a copy of a member that it knows to run elsewhere. */
        void isCopy(String detail);

        /** The cluster's protocol level, committed or not: members that don't know it are sent nothing but answers. */
        int level();

        /** The one that is committed: members that don't know it are not let in. */
        int committedLevel();

        /** Addresses at which some of the members may be by now, besides those that the cluster knows. */
        List<String> hints();

        /** What the member has to say. */
        MemberLogger log();

        /** How long to wait before attempts to connect. */
        Backoff backoff();
    }

    public PeerConnections(Wiring wiring, IncarnationRegistry processes) {
        this.wiring = wiring;
        this.processes = processes;
        this.news = new CommitIndexCoalescer(wiring.loop(), this::sendNow);
    }

    /** Links to these servers, and to no others. */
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

    /** @param isCommitAwaited whether it may be that somebody else waits for what is committed now */
    public void send(Message message, boolean isCommitAwaited) {
        if (!(message instanceof Message.AppendRequest request && news.holds(request, isCommitAwaited))) {
            sendNow(message);
        }
    }

    /** Has others hear now of what is committed. */
    public void tellCommitted() {
        news.release();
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
        // Who was removed long ago and asks for votes can be told over its own connection only; and so who has moved.
        if (isOpen(message.to())) {
            send(message.to(), packet);
        } else if (knowsLevel(message.to())) {
            sendBack(message.to(), packet);
        }
    }

    /** Whether a member that has connected to here may be sent entries, and asked for votes that would have it get some. */
    private boolean knowsLevel(MemberId member) {
        Incoming back = inbound.get(member);
        return back != null && back.level >= wiring.level();
    }

    /** Answers over the connection that a request came from; drops the answer if that is closed. */
    public void answer(Connection connection, Packet packet) {
        gather(connection, packet);
    }

    /** Sends over the connection that the other member opened to this one. */
    private boolean sendBack(MemberId to, Packet packet) {
        Incoming back = inbound.get(to);
        return back != null && gather(back.connection, packet);
    }

    private boolean gather(Connection connection, Packet packet) {
        if (!gathered.contains(connection)) {
            gathered.add(connection);
        }
        return connection.gather(wiring.group(), packet);
    }

    /** Has everything go out that was sent. */
    public void flush() {
        for (int i = 0; i < gathered.size(); i++) {
            gathered.get(i).flush();
        }
        gathered.clear();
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

    /** Sends to one of those that are connected; to which one is decided by {@code turn}. */
    public boolean sendToAnybody(int turn, Packet packet) {
        List<Link> open = links.values().stream().filter(link -> link.open).toList();
        return !open.isEmpty() && open.get(turn % open.size()).send(packet);
    }

    public boolean isOpen(MemberId member) {
        Link link = links.get(member);
        return link != null && link.open;
    }

    /** How much a member is preferred as a leader, as itself says; 0 if it is not connected. */
    public int priority(MemberId member) {
        Link link = links.get(member);
        return link != null && link.open ? link.priority : 0;
    }

    /** The highest protocol level, of those known here, that a member has said that it knows; 0 if it is not connected. */
    int level(MemberId member) {
        Link link = links.get(member);
        Incoming back = inbound.get(member);
        int there = link != null && link.open ? link.level : 0;
        return back == null ? there : Math.min(there, back.level); // of another process, perhaps, that came just now
    }

    /** As a member itself says, which may know more than this one; 0 if it is not connected. For people: it may be of another process. */
    public int saidLevel(MemberId member) {
        Incoming back = inbound.get(member);
        return back == null ? level(member) : back.level;
    }

    /**
     * Somebody says that a server is at this address now. That may be wrong: it is looked for there as well.
     *
     * @return whether it is one of those that there are links to
     */
    public boolean heardOf(Server server) {
        Link link = links.get(server.id());
        if (link != null) {
            link.heardOfAt(server.address());
        }
        return link != null;
    }

    /** Tells all that are connected but one. */
    public void spread(Packet packet, MemberId except) {
        links.forEach((member, link) -> {
            if (!member.equals(except)) {
                link.send(packet);
            }
        });
    }

    /** Why others won't have this member, whose version or options don't fit theirs; empty if that is not so. */
    public String refusal() {
        return links.values().stream()
                .filter(link -> link.refusal != null)
                .map(link -> " Member " + link.server.id().brief() + " at " + link.server.address() + " refuses it: "
                        + link.refusal)
                .findFirst()
                .orElse("");
    }

    /**
     * The cluster's protocol level may have been raised: whoever does not know it hears no more, and why when it connects anew.
     *
     * @param committed the level below which nobody has a say any more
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

    /** From a request of the rules to its answer, of late; -1 where not known. */
    public long roundTripMicros(MemberId member) {
        Link link = links.get(member);
        return link == null ? -1 : link.roundTrip.micros();
    }

    /** @param level the highest protocol level that the other end knows */
    public void inboundOpened(MemberId from, long incarnation, int level, Connection connection) {
        if (level < wiring.committedLevel()) {
            connection.close(); // the level was raised since it was welcomed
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

    /** Another process says that it is this member: asks who is at its address, by connecting there again. */
    public void findOut(MemberId member, long incarnation) {
        Link link = links.get(member);
        if (link != null && link.open && processes.doubt(member, incarnation)) {
            link.reconnect();
        }
    }

    public void close() {
        new ArrayList<>(links.values()).forEach(Link::close);
        links.clear();
        inbound.clear();
        news.clear();
    }

    private static boolean isAnswer(Message message) {
        return message instanceof Message.AppendResponse || message instanceof Message.VoteResponse;
    }

    /** The connection to one member, opened again whenever it is lost. */
    private final class Link implements ConnectionHandler {
        /** An attempt that has come about by then is worth more than another one. */
        private static final long GRACE_NANOS = 500_000_000;

        private final Server server;
        private @Nullable Connection connection;
        private boolean open;
        private boolean closed;
        private final Backoff backoff = wiring.backoff();
        private final RttEstimator roundTrip = new RttEstimator(wiring.loop());
        private final LogThrottle reminder = new LogThrottle(wiring.loop());

        /** How often it has tried to connect since it was open. */
        private int attempts;

        /** The other end's. */
        private int priority;

        /** The highest that both ends know. */
        private int level;

        /** Where it was tried last. */
        private String tried = "";

        /** Where it may be by now, as somebody says; null if nobody does. */
        private @Nullable String elsewhere;

        /** Why the other end won't have this member before somebody changes a version or an option; null if that is not so. */
        private @Nullable String refusal;

        /** It was closed here, to be opened anew at once. */
        private boolean isReconnecting;

        /** When it is tried again; null where it is open, or being tried. */
        private EventLoop.@Nullable Timer again;

        Link(Server server) {
            this.server = server;
        }

        boolean isTo(Server other) {
            return server.equals(other);
        }

        /** At its address, and in between at one of those at which others may be by now. */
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

        /** The member has connected to here, so that it is worth trying now: whoever leads gets what others ask of it over this connection alone. */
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
            Connection underWay = connection; // to another address, or sent when nothing came through
            wiring.loop().schedule(GRACE_NANOS, () -> {
                if (!open && !closed && connection != null && connection.equals(underWay)) {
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
            // Lost, or its other end takes nothing: what was sent lately can't be relied on. Said once, not at each
            // try.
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
                opened.close(); // the level was raised since it was greeted
                return;
            }
            backoff.reset();
            roundTrip.lost();
            reminder.reset();
            attempts = 0;
            open = !closed;
            if (open) {
                refusal = null;
                priority = welcome.priority();
                level = welcome.level();
                processes.found(server.id(), welcome.incarnation());
                dropOthers(welcome.incarnation());
                wiring.reachable(server.id());
            }
        }

        /** Who is at its address is the member; another process came while nobody was. */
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
            processes.gone(server.id());
            if (reason.refusal() == Verdict.Code.COPY) {
                wiring.isCopy(reason.detail());
                return;
            }
            refusal = isForUsers(reason) ? reason.detail() : null;
            complain(reason);
            if (wasOpen) {
                wiring.unreachable(server.id());
            }
            again = wiring.loop().schedule(backoff.nextDelayNanos(), this::connect);
        }

        /** At first, and then ever more seldom, however often it is tried; that it is not at a hint says nothing. */
        private void complain(CloseReason reason) {
            if (tried.equals(server.address()) && reminder.isDue()) {
                wiring.log()
                        .say(
                                isForUsers(reason) ? Level.WARN : Level.INFO,
                                null,
                                "No connection to member {} at {}: {}",
                                server.id().brief(),
                                server.address(),
                                reason.detail());
            }
        }

        /** Whether it stays so until somebody changes a version or an option. */
        private static boolean isForUsers(CloseReason reason) {
            return reason.refusal() == Verdict.Code.LEVEL || reason.refusal() == Verdict.Code.OPTIONS;
        }

        void close() {
            closed = true;
            open = false;
            processes.gone(server.id());
            if (connection != null) {
                connection.close();
            }
        }
    }

    /** A handler whose calls are moved to a loop. */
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

    /** Roughly how much memory a packet holds. */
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
