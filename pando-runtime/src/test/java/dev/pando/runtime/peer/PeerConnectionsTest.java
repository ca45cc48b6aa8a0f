package dev.pando.runtime.peer;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.core.CoreOptions;
import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** When connections to other members are retried, and which of them are used. */
final class PeerConnectionsTest {
    private static final long SECOND = 1_000_000_000;
    private static final MemberId SELF = new MemberId(1, 0);
    private static final Server OTHER = new Server(new MemberId(2, 0), "other:1");
    private static final CloseReason DIAL_FAILED = new CloseReason(CloseReason.Kind.UNREACHABLE, "The dial failed.");

    private static final Verdict.Welcome WELCOME =
            new Verdict.Welcome(1, new ClusterId(1, 1), OTHER.id(), 0, 7, 0, 0, Descent.NONE, 0, Optional.empty());

    private final ManualLoop loop = new ManualLoop();
    private final List<Attempt> attempts = new ArrayList<>();
    private int clusterLevel = 1;
    private final PeerConnections links = new PeerConnections(
            node(),
            new IncarnationRegistry(),
            List.of("elsewhere:1"),
            new FakeConnector(),
            new PeerConnections.Listener() {});

    private final class FakeConnector implements PeerConnections.Connector {
        @Override
        public Connection connect(MemberId member, String address, ConnectionHandler handler) {
            return PeerConnectionsTest.this.connect(address, handler);
        }

        @Override
        public Backoff newBackoff() {
            return new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(64), new SplittableRandom(1));
        }

        @Override
        public int committedLevel() {
            return clusterLevel;
        }
    }

    /** A connection that is being opened, or is open. */
    private static final class Attempt implements Connection {
        private final String address;
        private final ConnectionHandler handler;

        Attempt(String address, ConnectionHandler handler) {
            this.address = address;
            this.handler = handler;
        }

        @Override
        public boolean send(long group, Packet packet) {
            return true;
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return address;
        }

        @Override
        public void close() {
            handler.closed(this, new CloseReason(CloseReason.Kind.CLOSED_HERE, "Closed."));
        }
    }

    /** The part of a node that the connections use. Any other call fails the test, including a stop of the member. */
    private NodeContext node() {
        InvocationHandler node = (proxy, method, arguments) -> switch (method.getName()) {
            case "loop" -> loop;
            case "self" -> SELF;
            case "term" -> 1L;
            case "group" -> 0L;
            case "core" -> new RaftCore(CoreOptions.DEFAULT, 0, SELF, HardState.INITIAL, StoredLog.EMPTY, 1);
            case "log" -> new MemberLogger(0);
            case "config" -> new NodeConfig(toNodeOptions(Raft.options()), CoreOptions.DEFAULT, ProtocolLevel.HIGHEST);
            case "configuration" -> Configuration.of(OTHER).atLevel(clusterLevel);
            default -> throw new AssertionError("Unexpected call: " + method);
        };
        return (NodeContext)
                Proxy.newProxyInstance(NodeContext.class.getClassLoader(), new Class<?>[] {NodeContext.class}, node);
    }

    private Connection connect(String address, ConnectionHandler handler) {
        Attempt attempt = new Attempt(address, handler);
        attempts.add(attempt);
        return attempt;
    }

    private Attempt last() {
        return attempts.get(attempts.size() - 1);
    }

    private List<String> tried() {
        return attempts.stream().map(attempt -> attempt.address).toList();
    }

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            int before = attempts.size();
            last().handler.closed(last(), DIAL_FAILED);
            loop.runUntil(loop.nanoTime() + 100 * SECOND);
            assertThat(attempts).hasSize(before + 1);
        }
    }

    private void peerConnects() {
        links.inboundOpened(OTHER.id(), 7, 1, new Attempt("back", NO_HANDLER));
    }

    private static final ConnectionHandler NO_HANDLER = new ConnectionHandler() {
        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void received(Connection connection, long group, Packet packet) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void closed(Connection connection, CloseReason reason) {
            // The tests do not observe inbound connections.
        }
    };

    /** The peer may soon be the leader, and forwarded requests then need the outbound connection. */
    @Test
    void inboundConnectionEndsTheBackOffForThatPeer() {
        links.connectTo(List.of(OTHER));
        fail(6);
        last().handler.closed(last(), DIAL_FAILED); // the next attempt is a minute away
        peerConnects();
        assertThat(tried()).hasSize(8).last().isEqualTo("other:1");
        last().handler.opened(last(), WELCOME);
        assertThat(links.isOpen(OTHER.id())).isTrue();

        peerConnects();
        loop.runUntil(loop.nanoTime() + 200 * SECOND);
        assertThat(attempts).as("no dial while a connection is open").hasSize(8);
    }

    private void openThenWait(long nanos) {
        links.connectTo(List.of(OTHER));
        last().handler.opened(last(), WELCOME);
        loop.runUntil(loop.nanoTime() + nanos);
    }

    private void requestVoteAfter(long nanos) {
        loop.runUntil(loop.nanoTime() + nanos);
        links.send(new Message.VoteRequest(SELF, OTHER.id(), 2, 0, 0, true, false), true);
    }

    private void peerResponds() {
        last().handler.received(last(), 0, new Packet.Status(1, false));
    }

    @Test
    void aConnectionIsReplacedWhenVoteRequestsGetNoResponseForTwoTimeouts() {
        openThenWait(200 * SECOND);
        requestVoteAfter(0);
        requestVoteAfter(3 * SECOND / 2);
        assertThat(attempts).hasSize(1);

        requestVoteAfter(3 * SECOND / 2);
        assertThat(tried()).containsExactly("other:1", "other:1");

        last().handler.opened(last(), WELCOME);
        requestVoteAfter(3 * SECOND / 2);
        assertThat(attempts).as("the new connection gets its own time").hasSize(2);
    }

    @Test
    void aConnectionIsKeptWhileVoteRequestsGetResponses() {
        openThenWait(0);
        for (int i = 0; i < 3; i++) {
            requestVoteAfter(5 * SECOND);
            peerResponds();
        }
        assertThat(attempts).hasSize(1);
    }

    @Test
    void unresponsiveConnectionIsReplacedOnceWhenThePeerRedials() {
        openThenWait(5 * SECOND);
        peerConnects();
        assertThat(attempts).hasSize(2);

        last().handler.opened(last(), WELCOME);
        peerConnects();
        assertThat(attempts).as("two members do not redial each other in turn").hasSize(2);
    }

    @Test
    void aConnectionInUseIsKeptWhenThePeerRedials() {
        openThenWait(5 * SECOND);
        peerResponds();
        peerConnects();
        assertThat(attempts).hasSize(1);
    }

    /** Without the grace period, two members that dial each other simultaneously would cancel each other's attempts. */
    @Test
    void stalledDialIsReplacedAfterAGracePeriodWhenThePeerConnects() {
        links.connectTo(List.of(OTHER));
        fail(1);
        assertThat(tried()).containsExactly("other:1", "elsewhere:1");
        peerConnects();
        loop.runUntil(loop.nanoTime() + SECOND / 3);
        assertThat(attempts).hasSize(2);
        loop.runUntil(loop.nanoTime() + SECOND / 3);
        assertThat(tried()).containsExactly("other:1", "elsewhere:1", "other:1");

        peerConnects();
        last().handler.opened(last(), WELCOME);
        loop.runUntil(loop.nanoTime() + SECOND);
        assertThat(attempts).hasSize(3);
        assertThat(links.isOpen(OTHER.id())).isTrue();
    }

    @Test
    void aDialledConnectionIsNotUsedIfTheLevelRoseDuringItsHandshake() {
        links.connectTo(List.of(OTHER));
        clusterLevel = WELCOME.level() + 1;

        last().handler.opened(last(), WELCOME);

        assertThat(links.isOpen(OTHER.id())).isFalse();
    }

    @Test
    void anAcceptedConnectionIsNotUsedIfTheLevelRoseDuringItsHandshake() {
        Packet packet = new Packet.Status(1, false);
        clusterLevel = 2;

        links.inboundOpened(OTHER.id(), 7, 1, new Attempt("back", NO_HANDLER));
        assertThat(links.sendEitherWay(OTHER.id(), packet)).isFalse();

        links.inboundOpened(OTHER.id(), 7, 2, new Attempt("back", NO_HANDLER));
        assertThat(links.sendEitherWay(OTHER.id(), packet)).isTrue();
    }
}
