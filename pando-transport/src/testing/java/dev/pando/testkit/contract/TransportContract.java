package dev.pando.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * JUnit tests of the contract of {@link Transport}. To test an implementation, extend this class and implement
 * {@link #newTransport}. The test class path needs JUnit Jupiter and AssertJ.
 */
public abstract class TransportContract {
    /** The accepting member's cluster. */
    protected static final ClusterId CLUSTER = new ClusterId(7, 8);

    /** The accepting member. */
    protected static final MemberId MEMBER = new MemberId(1, 2);

    private static final Verdict.Welcome WELCOME = new Verdict.Welcome(
            Hello.LEVEL, CLUSTER, MEMBER, 1 << 20, 9, 10, 300, Descent.NONE, 1 << 20, Optional.empty());

    private static final MemberId OTHER = new MemberId(3, 4);
    private static final int TIMEOUT_SECONDS = 20;

    private final Map<String, Transport> transports = new HashMap<>();

    /** Called by JUnit for each test. */
    protected TransportContract() {}

    /** The hello of the connecting side: a member's, unless a subclass chooses another. */
    protected Hello hello() {
        return new Hello(1, Hello.LEVEL, CLUSTER, OTHER, MEMBER, 1 << 20, 1_000, 8, "", Descent.NONE);
    }

    /**
     * Creates a transport that can accept entries of 1 MiB. It is closed after the test.
     *
     * @param name {@code server} or {@code client}; the two transports must be able to reach each other
     */
    protected abstract Transport newTransport(String name);

    /** Returns the host part of the named transport's addresses. Default: the name. */
    protected String host(String name) {
        return name;
    }

    /** Waits for the queue's next element. Override this only for a transport that has no threads of its own. */
    protected <T> T next(BlockingQueue<T> queue) {
        try {
            T element = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (element == null) {
                throw new AssertionError("The transport did not call the handler within " + TIMEOUT_SECONDS + " s.");
            }
            return element;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("The test was interrupted.", e);
        }
    }

    /** Lets all pending handler calls happen. The default closes the transports, which ends their threads. */
    protected void settle() {
        closeTransports();
    }

    @AfterEach
    final void closeTransports() {
        transports.values().forEach(Transport::close);
    }

    private Transport transport(String name) {
        return transports.computeIfAbsent(name, this::newTransport);
    }

    /** A listening member, a client, and the connection between them. */
    private record Pair(
            Transport.Listening listening,
            Connection client,
            RecordingHandler clientHandler,
            RecordingAcceptor.Accepted server) {}

    private Pair connected() throws IOException {
        RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
        Transport.Listening listening = transport("server").listen(host("server") + ":0", acceptor);
        RecordingHandler clientHandler = new RecordingHandler();
        Connection client = transport("client").connect(addressOf(listening), hello(), clientHandler);
        assertThat(next(clientHandler.events())).isEqualTo(new Event.Opened(client, WELCOME));
        return new Pair(listening, client, clientHandler, next(acceptor.accepted()));
    }

    private String addressOf(Transport.Listening listening) {
        return host("server") + ":" + listening.port();
    }

    private CloseReason nextIsClosed(RecordingHandler handler) {
        Event event = next(handler.events());
        assertThat(event).isInstanceOf(Event.Closed.class);
        return ((Event.Closed) event).reason();
    }

    @Test
    void theAcceptorSeesTheHelloAndTheConnectorTheWelcome() throws IOException {
        Pair pair = connected();
        assertThat(pair.server.hello()).isEqualTo(hello());
        assertThat(pair.client.remoteAddress()).isEqualTo(addressOf(pair.listening));
    }

    @Test
    void packetsArriveInOrderInBothDirections() throws IOException {
        Pair pair = connected();
        for (int i = 0; i < 1_000; i++) {
            assertThat(pair.client.send(i, new Packet.ReadIndex(i, false, true)))
                    .isTrue();
            assertThat(pair.server.connection().send(i, new Packet.ReadIndexReply(i, i)))
                    .isTrue();
        }
        for (int i = 0; i < 1_000; i++) {
            assertThat(next(pair.server.handler().events()))
                    .isEqualTo(new Event.Received(pair.server.connection(), i, new Packet.ReadIndex(i, false, true)));
            assertThat(next(pair.clientHandler.events()))
                    .isEqualTo(new Event.Received(pair.client, i, new Packet.ReadIndexReply(i, i)));
        }
    }

    @Test
    void gatheredAndSentPacketsArriveInOrder() throws IOException {
        Pair pair = connected();
        for (int i = 0; i < 3_000; i++) { // some batches are too large for the flushing thread to write
            Packet packet = new Packet.Append(1, 1, i, false, 0, List.of(new byte[i % 7 == 0 ? 20_000 : 10]));
            assertThat(i % 5 == 0 ? pair.client.send(i, packet) : pair.client.gather(i, packet))
                    .isTrue();
            if (i % 3 == 0) {
                pair.client.flush();
            }
        }
        pair.client.flush();
        pair.client.flush(); // nothing is queued
        for (int i = 0; i < 3_000; i++) {
            Event.Received received =
                    (Event.Received) next(pair.server.handler().events());
            assertThat(received.group()).isEqualTo(i);
            assertThat(((Packet.Append) received.packet()).firstSequence()).isEqualTo(i);
        }
    }

    @Test
    void aClosedConnectionGathersNothing() throws IOException {
        Pair pair = connected();
        pair.client.close();
        assertThat(pair.client.gather(0, new Packet.Leave(1))).isFalse();
        pair.client.flush();
    }

    @Test
    void entriesArriveAsTheyWereEncoded() throws IOException {
        Pair pair = connected();
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            byte[] payload = new byte[1 + i * i * 20];
            payload[i * i] = (byte) i;
            entries.add(LogEntry.encode(5, i, 3, i, Proposal.data(payload)));
        }
        for (LogEntry entry : entries) {
            Packet packet = new Packet.Raft(
                    new Message.AppendRequest(OTHER, MEMBER, 3, entry.index() - 1, 3, List.of(entry), 0, 9, false));
            assertThat(pair.client.send(5, packet)).isTrue();
            assertThat(next(pair.server.handler().events()))
                    .isEqualTo(new Event.Received(pair.server.connection(), 5, packet));
        }
        Packet all = new Packet.TailEntries(1, entries);
        assertThat(pair.server.connection().send(5, all)).isTrue();
        assertThat(next(pair.clientHandler.events())).isEqualTo(new Event.Received(pair.client, 5, all));
    }

    @Test
    void aFullBatchPlusTheLargestEntryFitsInOnePacket() throws IOException {
        Pair pair = connected();
        LogEntry batch = LogEntry.encode(0, 1, 1, 1, Proposal.data(new byte[(8 << 20) - 4_096]));
        LogEntry largest = LogEntry.encode(0, 2, 1, 1, Proposal.data(new byte[1 << 20]));
        Packet packet = new Packet.Raft(
                new Message.AppendRequest(OTHER, MEMBER, 1, 0, 0, List.of(batch, largest), 0, 0, false));
        assertThat(pair.client.send(0, packet)).isTrue();
        assertThat(next(pair.server.handler().events()))
                .isEqualTo(new Event.Received(pair.server.connection(), 0, packet));
    }

    @Test
    void anOversizedPacketThrowsAndLeavesTheConnectionOpen() throws IOException {
        Pair pair = connected();
        Packet tooLong = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[10 << 20]));
        assertThatThrownBy(() -> pair.client.send(0, tooLong)).isInstanceOf(IllegalArgumentException.class);
        assertThat(pair.client.send(0, new Packet.Leave(1))).isTrue();
        assertThat(next(pair.server.handler().events()))
                .isEqualTo(new Event.Received(pair.server.connection(), 0, new Packet.Leave(1)));
    }

    @Test
    void anAcceptorMaySendBeforeItHasReturned() throws IOException {
        RecordingHandler recorder = new RecordingHandler();
        Transport.Listening listening = transport("server").listen(host("server") + ":0", new Transport.Acceptor() {
            @Override
            public Verdict greet(Hello hello) {
                return WELCOME;
            }

            @Override
            public RecordingHandler accepted(Connection connection, Hello hello) {
                assertThat(connection.send(0, new Packet.Left(1))).isTrue();
                return new RecordingHandler();
            }
        });
        Connection client = transport("client").connect(addressOf(listening), hello(), recorder);
        assertThat(next(recorder.events())).isEqualTo(new Event.Opened(client, WELCOME));
        assertThat(next(recorder.events())).isEqualTo(new Event.Received(client, 0, new Packet.Left(1)));
    }

    @Test
    void sendNeverCallsAHandler() throws IOException {
        ThreadLocal<Boolean> isSending = ThreadLocal.withInitial(() -> false);
        BlockingQueue<Boolean> wasSending = new LinkedBlockingQueue<>();
        Connection client = connectedTo(packet -> wasSending.add(isSending.get()));
        isSending.set(true);
        assertThat(client.send(0, new Packet.Leave(1))).isTrue();
        isSending.remove();
        assertThat(next(wasSending)).as("the handler ran inside send()").isFalse();
    }

    @Test
    void aHandlerMayCloseItsTransport() throws IOException {
        Transport server = transport("server");
        BlockingQueue<Packet> handled = new LinkedBlockingQueue<>();
        Connection client = connectedTo(packet -> {
            server.close();
            handled.add(packet);
        });
        assertThat(client.send(0, new Packet.Leave(1))).isTrue();
        assertThat(next(handled)).isEqualTo(new Packet.Leave(1));
    }

    /** Returns an open connection to a server that passes each packet to the receiver. */
    private Connection connectedTo(Consumer<Packet> receiver) throws IOException {
        ConnectionHandler handler = new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {}

            @Override
            public void received(Connection connection, long group, Packet packet) {
                receiver.accept(packet);
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {}
        };
        Transport.Listening listening = transport("server").listen(host("server") + ":0", new Transport.Acceptor() {
            @Override
            public Verdict greet(Hello hello) {
                return WELCOME;
            }

            @Override
            public ConnectionHandler accepted(Connection connection, Hello hello) {
                return handler;
            }
        });
        RecordingHandler recorder = new RecordingHandler();
        Connection client = transport("client").connect(addressOf(listening), hello(), recorder);
        assertThat(next(recorder.events())).isEqualTo(new Event.Opened(client, WELCOME));
        return client;
    }

    @Test
    void aClosedConnectionSendsNothing() throws IOException {
        Pair pair = connected();
        pair.client.close();
        assertThat(pair.client.send(0, new Packet.Leave(1))).isFalse();
        assertThat(nextIsClosed(pair.clientHandler).kind()).isEqualTo(CloseReason.Kind.CLOSED_HERE);
        assertThat(nextIsClosed(pair.server.handler()).kind()).isEqualTo(CloseReason.Kind.LOST);
        assertThat(pair.server.connection().send(0, new Packet.Leave(1))).isFalse();
    }

    @Test
    void packetsSentBeforeClosingArrive() throws IOException {
        Pair pair = connected();
        for (int i = 0; i < 100; i++) {
            pair.client.send(0, new Packet.Append(1, 1, i, false, 0, List.of(new byte[10_000])));
        }
        pair.client.close();
        for (int i = 0; i < 100; i++) {
            assertThat(next(pair.server.handler().events())).isInstanceOf(Event.Received.class);
        }
        assertThat(nextIsClosed(pair.server.handler()).kind()).isEqualTo(CloseReason.Kind.LOST);
    }

    @Test
    void bothHandlersAreNotifiedOfTheCloseExactlyOnce() throws IOException {
        Pair pair = connected();
        pair.client.close();
        pair.client.close();
        nextIsClosed(pair.clientHandler);
        nextIsClosed(pair.server.handler());
        pair.client.close();
        pair.server.connection().close();
        settle();
        assertThat(pair.clientHandler.events()).isEmpty();
        assertThat(pair.server.handler().events()).isEmpty();
    }

    @Test
    void aRejectedHandshakeIsReportedWithItsReason() throws IOException {
        RecordingAcceptor acceptor =
                new RecordingAcceptor(new Verdict.Refusal(Verdict.Code.OTHER_CLUSTER, "This is cluster 7, not 9."));
        Transport.Listening listening = transport("server").listen(host("server") + ":0", acceptor);
        RecordingHandler recorder = new RecordingHandler();
        transport("client").connect(addressOf(listening), hello(), recorder);
        assertThat(nextIsClosed(recorder))
                .isEqualTo(new CloseReason(
                        CloseReason.Kind.REFUSED, "This is cluster 7, not 9.", Verdict.Code.OTHER_CLUSTER));
        assertThat(acceptor.accepted()).isEmpty();
    }

    @Test
    void endsWithoutACommonLevelRefuseEachOtherNamingBothRanges() throws IOException {
        RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
        Transport.Listening listening = transport("server").listen(host("server") + ":0", acceptor);
        RecordingHandler recorder = new RecordingHandler();
        transport("client")
                .connect(
                        addressOf(listening),
                        new Hello(8, 9, CLUSTER, null, null, 0, 0, 0, "", Descent.NONE),
                        recorder);
        CloseReason reason = nextIsClosed(recorder);
        assertThat(reason.kind()).isEqualTo(CloseReason.Kind.REFUSED);
        assertThat(reason.refusal()).isEqualTo(Verdict.Code.LEVEL);
        assertThat(reason.detail()).contains("levels 6 to " + Hello.LEVEL).contains("levels 8 to 9");
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void theHighestCommonLevelIsUsed() throws IOException {
        RecordingAcceptor acceptor = new RecordingAcceptor(
                new Verdict.Welcome(99, CLUSTER, MEMBER, 1 << 20, 9, 10, 300, Descent.NONE, 1 << 20, Optional.empty()));
        Transport.Listening listening = transport("server").listen(host("server") + ":0", acceptor);
        RecordingHandler recorder = new RecordingHandler();
        Connection client = transport("client")
                .connect(
                        addressOf(listening),
                        new Hello(0, 9, CLUSTER, null, null, 0, 0, 0, "", Descent.NONE),
                        recorder);
        assertThat(next(recorder.events())).isEqualTo(new Event.Opened(client, WELCOME));
    }

    @Test
    void anAddressWithoutAListenerIsUnreachable() throws IOException {
        Transport.Listening listening =
                transport("server").listen(host("server") + ":0", new RecordingAcceptor(WELCOME));
        String address = addressOf(listening);
        listening.close();
        RecordingHandler recorder = new RecordingHandler();
        Connection connection = transport("client").connect(address, hello(), recorder);
        CloseReason reason = nextIsClosed(recorder);
        assertThat(reason.kind()).isEqualTo(CloseReason.Kind.UNREACHABLE);
        assertThat(reason.detail()).contains(address);
        assertThat(connection.send(0, new Packet.Leave(1))).isFalse();
    }

    @Test
    void anInvalidAddressIsUnreachable() {
        for (String address : List.of("", "nowhere", "host.invalid:1", "a:b:c", "host:99999")) {
            RecordingHandler recorder = new RecordingHandler();
            transport("client").connect(address, hello(), recorder);
            assertThat(nextIsClosed(recorder).kind()).as(address).isEqualTo(CloseReason.Kind.UNREACHABLE);
        }
    }

    @Test
    void aPortCanBeListenedOnOnceAndAgainWhenItWasClosed() throws IOException {
        Transport transport = transport("server");
        RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
        Transport.Listening first = transport.listen(host("server") + ":0", acceptor);
        String address = addressOf(first);
        assertThatThrownBy(() -> transport.listen(address, acceptor))
                .isInstanceOf(BindException.class)
                .hasMessageContaining(String.valueOf(first.port()));
        first.close();
        assertThatCode(() -> transport.listen(address, acceptor).close()).doesNotThrowAnyException();
    }

    @Test
    void anAddressThatDoesNotResolveOrIsMalformedCannotBeListenedOn() {
        Transport transport = transport("server");
        RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
        assertThatThrownBy(() -> transport.listen("host.invalid:1", acceptor))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("host.invalid");
        assertThatThrownBy(() -> transport.listen("no-port", acceptor))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no-port");
    }

    @Test
    void closingAListenerClosesItsConnections() throws IOException {
        Pair pair = connected();
        pair.listening.close();
        assertThat(nextIsClosed(pair.server.handler()).kind()).isEqualTo(CloseReason.Kind.CLOSED_HERE);
        assertThat(nextIsClosed(pair.clientHandler).kind()).isEqualTo(CloseReason.Kind.LOST);
    }

    @Test
    void aClosedTransportClosesEverythingAndConnectsNoMore() throws IOException {
        Pair pair = connected();
        Transport transport = transport("client");
        transport.close();
        transport.close();
        assertThat(nextIsClosed(pair.clientHandler).kind()).isEqualTo(CloseReason.Kind.CLOSED_HERE);
        assertThat(nextIsClosed(pair.server.handler()).kind()).isEqualTo(CloseReason.Kind.LOST);
        RecordingHandler recorder = new RecordingHandler();
        transport.connect(addressOf(pair.listening), hello(), recorder);
        assertThat(nextIsClosed(recorder).kind()).isEqualTo(CloseReason.Kind.CLOSED_HERE);
        assertThatThrownBy(() -> transport.listen(host("client") + ":0", new RecordingAcceptor(WELCOME)))
                .isInstanceOf(IOException.class);
    }
}
