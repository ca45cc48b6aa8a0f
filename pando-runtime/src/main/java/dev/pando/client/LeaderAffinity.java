package dev.pando.client;

import dev.pando.client.append.ClientAppender;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.request.PendingRequests;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Moves a group's client that writes steadily to the leader's host, which saves forwarding each write. The client first
 * checks that it can reach the leader, and then lets the appends in flight complete, so the move puts no outcome at
 * risk. It tries once per term, so it does not return to a leader that it had a reason to leave. Runs on the client's
 * event loop.
 */
final class LeaderAffinity {
    /** A client that writes less stays on the host that it was given, which {@code leave} then addresses. */
    private static final int MIN_BATCHES = 16;

    private final EventLoop loop;
    private final Transport transport;
    private final FailoverConnection connection;
    private final ClientAppender appender;
    private final PendingRequests requests;

    /** The batches of appends since the client connected to its member. */
    private long batches;

    private long triedTerm;

    /** The latest attempt on the current connection, if any. */
    private @Nullable Probe probe;

    /** The leader's address, while new appends are held back for the move. */
    private @Nullable String target;

    LeaderAffinity(
            EventLoop loop,
            Transport transport,
            FailoverConnection connection,
            ClientAppender appender,
            PendingRequests requests) {
        this.loop = loop;
        this.transport = transport;
        this.connection = connection;
        this.appender = appender;
        this.requests = requests;
    }

    void onBatch() {
        batches++;
    }

    /** Evaluates the connected member's own status. */
    void onStatus(Packet.StatusReply status) {
        if (batches >= MIN_BATCHES && status.term() > triedTerm && status.canCommit() && !isQueryRunning()) {
            for (Packet.MemberStatus member : status.members()) {
                if (member.id().equals(status.leader()) && !member.id().equals(status.self())) {
                    triedTerm = status.term();
                    Probe started = new Probe(member.address());
                    probe = started;
                    transport.connect(member.address(), Hello.client(status.cluster(), member.id()), started);
                }
            }
        }
        moveIfDrained();
    }

    /** Completes a move once no append is in flight. An admin operation or a slow query cancels the move. */
    void moveIfDrained() {
        String address = target;
        if (address == null || appender.hasAppendsInFlight()) {
            return;
        }
        reset();
        if (requests.isAdminResponseDue() || isQueryRunning()) {
            appender.proceed();
        } else {
            connection.moveTo(address);
        }
    }

    private boolean isQueryRunning() {
        return connection.reports(PeerReport.QUERY_RUNNING);
    }

    /** Abandons any move, because the client has left its member or is closing. */
    void reset() {
        batches = 0;
        probe = null;
        target = null;
        appender.holdNewAppends(false);
    }

    /** A connection that only shows that the leader is reachable. Called by the transport's threads. */
    private final class Probe implements ConnectionHandler {
        private final String address;

        Probe(String address) {
            this.address = address;
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            opened.close();
            loop.execute(() -> {
                if (probe == this) {
                    target = address;
                    appender.holdNewAppends(true);
                    moveIfDrained();
                }
            });
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            // Nothing was requested.
        }

        @Override
        public void closed(Connection closed, CloseReason reason) {
            // The client stays with its member.
        }
    }
}
