package dev.pando.runtime.repair;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The last step of {@link StartupRepair} for a member whose stored term and vote are corrupt or missing: polls the
 * other members until a {@link SafeTermFinder} knows a term in which the member may resume. Runs on the repair's event
 * loop.
 */
final class LostVoteRecovery {
    /** How often per round a leader is polled, to see whether it has committed anything. Others are polled once. */
    private static final int LEADER_POLLS_PER_ROUND = 10;

    private final EventLoop loop;
    private final RepairConnection.Factory connections;
    private final long roundNanos;
    private final SafeTermFinder finder;
    private final LongConsumer onSafeTerm;
    private final Consumer<@Nullable CloseReason> onConnectionLost;

    /** The addresses at which members may be found. */
    private final Set<String> addresses;

    /** This round's queries by address, including finished ones. */
    private final Map<String, Query> queries = new HashMap<>();

    private volatile String awaited = "";
    private boolean isClosed;

    /** @param addresses member addresses in addition to those that {@code finder} knows */
    LostVoteRecovery(
            EventLoop loop,
            RepairConnection.Factory connections,
            long roundNanos,
            SafeTermFinder finder,
            Collection<String> addresses,
            LongConsumer onSafeTerm,
            Consumer<@Nullable CloseReason> onConnectionLost) {
        this.loop = loop;
        this.connections = connections;
        this.roundNanos = roundNanos;
        this.finder = finder;
        this.addresses = new LinkedHashSet<>(addresses);
        this.onSafeTerm = onSafeTerm;
        this.onConnectionLost = onConnectionLost;
    }

    /** Starts a round that polls all members, and schedules the next round. */
    void startRound() {
        if (!isClosed) {
            closeQueries();
            loop.schedule(roundNanos, this::startRound);
            proceed();
        }
    }

    /** Returns a human-readable list of the members that have not replied yet. Called by any thread. */
    String awaited() {
        return awaited;
    }

    void close() {
        isClosed = true;
        closeQueries();
    }

    private void closeQueries() {
        queries.values().forEach(query -> query.connection.close());
        queries.clear();
    }

    /** Finishes if the term is known; otherwise polls the addresses not yet polled in this round. */
    private void proceed() {
        if (finder.isComplete()) {
            close();
            onSafeTerm.accept(finder.term());
            return;
        }
        awaited = finder.awaited().stream()
                .map(server -> server.id().brief() + " at " + server.address())
                .collect(Collectors.joining(", "));
        addresses.addAll(finder.addresses());
        for (String address : addresses) {
            if (!queries.containsKey(address)) {
                queries.put(address, new Query(address));
            }
        }
    }

    private final class Query implements RepairConnection.Handler {
        private final RepairConnection connection;
        private @Nullable MemberId member;

        Query(String address) {
            connection = connections.open(address, this);
        }

        @Override
        public void opened(Verdict.Welcome welcome) {
            member = welcome.member();
            connection.send(Packet.TermQuery::new);
        }

        @Override
        public void received(Packet packet) {
            if (member != null && packet instanceof Packet.TermReply reply) {
                finder.replied(member, reply);
                if (reply.leads()) {
                    loop.schedule(roundNanos / LEADER_POLLS_PER_ROUND, () -> connection.send(Packet.TermQuery::new));
                }
                proceed();
            }
        }

        @Override
        public void lost(@Nullable CloseReason reason) {
            onConnectionLost.accept(reason);
        }
    }
}
