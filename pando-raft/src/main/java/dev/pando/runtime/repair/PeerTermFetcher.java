package dev.pando.runtime.repair;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.NodeResources;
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

/** Asks members for their term, again and again, until a {@link SafeTermFinder} is complete. Owned by its loop. */
final class PeerTermFetcher {
    /** Whoever leads is asked so often while others are asked once: it may have committed something. */
    private static final int ASKED_AGAIN = 10;

    private final EventLoop loop;
    private final Owner owner;
    private final long patienceNanos;
    private final SafeTermFinder poll;

    /** Where members may be. */
    private final Set<String> addresses;

    /** Of this round, by address; those that are over, too. */
    private final Map<String, Question> questions = new HashMap<>();

    private boolean isOver;

    /** Who has it done. */
    interface Owner {
        /** @param handler to be called on the loop */
        Connection connect(String address, ConnectionHandler handler);

        /** These have to reply yet, as far as is known. */
        void awaits(List<Server> servers);

        /** Nobody has to be asked any more. */
        void completed();

        /** A question was not let in, or its connection broke. */
        void lost(ConnectionHandler.CloseReason reason);
    }

    /**
     * Nothing is asked before {@link #ask}.
     *
     * @param patienceNanos after which all are asked once more
     * @param known where members may be, besides those that the poll knows of
     */
    PeerTermFetcher(EventLoop loop, Owner owner, long patienceNanos, SafeTermFinder poll, Collection<String> known) {
        this.loop = loop;
        this.owner = owner;
        this.patienceNanos = patienceNanos;
        this.poll = poll;
        this.addresses = new LinkedHashSet<>(known);
    }

    /** Asks everybody, and once more after a while. */
    void ask() {
        if (!isOver) {
            closeAll();
            loop.schedule(patienceNanos, this::ask);
            goOn();
        }
    }

    void end() {
        isOver = true;
        closeAll();
    }

    private void closeAll() {
        questions.values().forEach(question -> question.connection.close());
        questions.clear();
    }

    /** Ends it, or asks whoever was not asked in this round. */
    private void goOn() {
        if (poll.isComplete()) {
            end();
            owner.completed();
            return;
        }
        owner.awaits(poll.awaited());
        addresses.addAll(poll.addresses());
        for (String address : addresses) {
            if (!questions.containsKey(address)) {
                questions.put(address, new Question(address));
            }
        }
    }

    /** To whoever is at an address. */
    private final class Question implements ConnectionHandler {
        private final Connection connection;
        private @Nullable MemberId member;

        Question(String address) {
            connection = owner.connect(address, this);
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            member = welcome.member();
            ask();
        }

        private void ask() {
            if (!isOver) {
                connection.send(NodeResources.GROUP, new Packet.TermQuery(1));
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (!isOver && member != null && packet instanceof Packet.TermReply reply) {
                poll.replied(member, reply);
                if (reply.leads()) {
                    loop.schedule(patienceNanos / ASKED_AGAIN, this::ask);
                }
                goOn();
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
