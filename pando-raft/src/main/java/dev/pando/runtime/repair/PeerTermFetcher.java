package dev.pando.runtime.repair;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Polls the other members for their terms until a {@link SafeTermFinder} is complete. Runs on the given event loop. */
final class PeerTermFetcher {
    /**
     * How many times per round a leader is polled, to see whether it has committed anything. Others are polled once.
     */
    private static final int LEADER_POLLS_PER_ROUND = 10;

    private final EventLoop loop;
    private final Owner owner;
    private final long timeoutNanos;
    private final SafeTermFinder poll;

    /** The addresses at which members may be found. */
    private final Set<String> addresses;

    /** This round's queries by address, including finished ones. */
    private final Map<String, Query> queries = new HashMap<>();

    private boolean isOver;

    /** The component that uses the fetcher. */
    interface Owner {
        /** @param handler must be called on the event loop */
        Connection connect(String address, ConnectionHandler handler);

        /** Reports the servers that are known not to have replied yet. */
        void awaits(List<Server> servers);

        /** Reports that polling is complete. */
        void completed();

        /** Reports that a connection was rejected or lost. */
        void lost(ConnectionHandler.CloseReason reason);
    }

    /**
     * Creates a fetcher. Nothing is sent until {@link #ask} is called.
     *
     * @param timeoutNanos the length of a round, after which all members are polled again
     * @param known member addresses in addition to those that {@code poll} knows
     */
    PeerTermFetcher(EventLoop loop, Owner owner, long timeoutNanos, SafeTermFinder poll, Collection<String> known) {
        this.loop = loop;
        this.owner = owner;
        this.timeoutNanos = timeoutNanos;
        this.poll = poll;
        this.addresses = new LinkedHashSet<>(known);
    }

    /** Starts a round that polls all members, and schedules the next round. */
    void ask() {
        if (!isOver) {
            closeAll();
            loop.schedule(timeoutNanos, this::ask);
            proceed();
        }
    }

    void end() {
        isOver = true;
        closeAll();
    }

    private void closeAll() {
        queries.values().forEach(query -> query.connection.close());
        queries.clear();
    }

    /** Finishes if the term is known; otherwise polls the addresses not yet polled in this round. */
    private void proceed() {
        if (poll.isComplete()) {
            end();
            owner.completed();
            return;
        }
        owner.awaits(poll.awaited());
        addresses.addAll(poll.addresses());
        for (String address : addresses) {
            if (!queries.containsKey(address)) {
                queries.put(address, new Query(address));
            }
        }
    }

    /** A term query to one address. */
    private final class Query implements ConnectionHandler {
        private final Connection connection;
        private @Nullable MemberId member;

        Query(String address) {
            connection = owner.connect(address, this);
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            member = welcome.member();
            ask();
        }

        private void ask() {
            if (!isOver) {
                connection.send(NodeConfig.GROUP, new Packet.TermQuery(1));
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (!isOver && member != null && packet instanceof Packet.TermReply reply) {
                poll.replied(member, reply);
                if (reply.leads()) {
                    loop.schedule(timeoutNanos / LEADER_POLLS_PER_ROUND, this::ask);
                }
                proceed();
            }
        }

        @Override
        public void closed(Connection old, CloseReason reason) {
            if (!isOver) {
                owner.lost(reason);
            }
        }
    }
}
