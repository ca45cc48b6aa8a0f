package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.BEYOND_A_STALL;
import static dev.pando.transport.tcp.TestTcpOptions.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Dials a name that has several IP addresses, or that moves. Each IP address is mapped to a server's port on loopback.
 * The resolver caches each spelling permanently, and no timeout of the transport expires during a test.
 */
@Tag("real-clock")
@Tag("extended")
final class DialTest {
    private static final String NAME = "members.test:10240";

    private static final ClusterId CLUSTER = new ClusterId(7, 8);
    private static final MemberId WANTED = new MemberId(1, 2);
    private static final Verdict.Welcome WELCOME = welcome(CLUSTER, 1);
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);
    private static final Hello MEMBER =
            new Hello(1, Hello.LEVEL, CLUSTER, new MemberId(3, 4), WANTED, 1 << 20, 200, 9, "", Descent.NONE);

    /** Each address gets a turn of half the hello's election timeout, which here does not end during a test. */
    private static final Hello LONG_TURNS = new Hello(
            1, Hello.LEVEL, CLUSTER, new MemberId(3, 4), WANTED, 1 << 20, RealClock.TIMEOUT_MS, 9, "", Descent.NONE);

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final Map<InetAddress, Integer> ports = new ConcurrentHashMap<>();

    /** The ports that replace those in {@link #ports} once their IP address has been dialled. */
    private final Map<InetAddress, Integer> laterPorts = new ConcurrentHashMap<>();

    private final RecordingHandler handler = new RecordingHandler();
    private volatile List<InetAddress> inDns = List.of();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COPY")
    void theNextAddressIsTriedAfterARejection(Verdict.Code code) throws Exception {
        inDns = List.of(at(2, serve(new Verdict.Refusal(code, "No."))), at(3, serve(WELCOME)));
        dialler(options()).connect(NAME, MEMBER, handler);
        assertOpened(WELCOME);
    }

    @Test
    void theNextAddressIsTriedAfterAConnectFailureSilenceAndAProcessWithoutACluster() throws Exception {
        inDns = List.of(
                ip(2),
                at(3, silent().getLocalPort()),
                at(4, serve(welcome(ClusterId.UNKNOWN, 2))),
                at(5, serve(WELCOME)));

        // If a stall uses up the last address's turn, the unresponsive address gets the full timeout before it.
        dialler(options().greetingTimeout(BEYOND_A_STALL)).connect(NAME, CLIENT, handler);
        assertOpened(WELCOME);
    }

    @Test
    void theNextAddressIsTriedAfterATlsFailureAndTheCertificateMustHaveTheName(@TempDir Path dir) throws Exception {
        TestAuthority ca = new TestAuthority("ca");
        TcpOptions.Builder byAddress =
                options().tls(ca.issue("IP:127.0.0.3", "URI:pando:member").in(dir, "address", ca));
        TcpOptions.Builder byName =
                options().tls(ca.issue("DNS:members.test", "URI:pando:member").in(dir, "name", ca));
        inDns = List.of(
                at(2, serve(welcome(CLUSTER, 2))),
                at(3, serve(byAddress, welcome(CLUSTER, 3))),
                at(4, serve(byName, WELCOME)));
        dialler(options().tls(ca.client().in(dir, "client", ca))).connect(NAME, CLIENT, handler);
        assertOpened(WELCOME);
    }

    @Test
    void theMostUsefulReasonIsReportedFirst() throws Exception {
        inDns = List.of(
                ip(2),
                at(3, serve(new Verdict.Refusal(Verdict.Code.OTHER_CLUSTER, "Another cluster."))),
                at(4, serve(new Verdict.Refusal(Verdict.Code.BUSY, "Busy."))));

        dialler(options()).connect(NAME, LONG_TURNS, handler);
        assertThat(Await.closed(handler))
                .isEqualTo(CloseReason.refused(new Verdict.Refusal(
                        Verdict.Code.BUSY,
                        "At 127.0.0.4: Busy. At 127.0.0.3: Another cluster. At 127.0.0.2: Can't connect to " + NAME
                                + " (Connection refused): is the member running there?")));
    }

    @Test
    void aCopyOfAMemberTriesNoFurtherAddress() throws Exception {
        Verdict.Refusal copy = new Verdict.Refusal(Verdict.Code.COPY, "A copy.");
        inDns = List.of(at(2, serve(copy)), at(3, serve(WELCOME)));

        dialler(options()).connect(NAME, LONG_TURNS, handler);
        assertThat(Await.next(handler.events()))
                .isInstanceOfSatisfying(
                        Event.Closed.class,
                        closed -> assertThat(closed.reason()).isEqualTo(CloseReason.refused(copy)));
    }

    @Test
    void anAddressThatMissedItsTurnGetsTheFullTimeoutAfterwards() throws Exception {
        InetAddress slow = at(2, silent().getLocalPort());
        laterPorts.put(slow, serve(WELCOME));
        inDns = List.of(slow, ip(3));

        dialler(options()).connect(NAME, MEMBER, handler);
        assertOpened(WELCOME);
    }

    @Test
    void aClientThatLeavesOneAddressGetsAnother() throws Exception {
        inDns = List.of(at(2, serve(WELCOME)), at(3, serve(welcome(CLUSTER, 2))));
        Transport dialler = dialler(options());
        Hello withLongTurns =
                new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 0, RealClock.TIMEOUT_MS, 0, "", Descent.NONE);

        dialler.connect(NAME, withLongTurns, handler);
        Verdict.Welcome first = Await.next(handler, Event.Opened.class).welcome();
        dialler.connect(NAME, withLongTurns, handler);
        assertThat(List.of(first, Await.next(handler, Event.Opened.class).welcome()))
                .containsExactlyInAnyOrder(WELCOME, welcome(CLUSTER, 2));
    }

    @Test
    void aNameThatDidNotResolveIsFoundOnceItDoes() throws Exception {
        Transport dialler = dialler(options());
        dialler.connect(NAME, CLIENT, handler);
        assertThat(Await.closed(handler)).isEqualTo(new CloseReason(CloseReason.Kind.UNREACHABLE, "No such name."));
        inDns = List.of(at(2, serve(WELCOME)));
        dialler.connect(NAME, CLIENT, handler);
        assertOpened(WELCOME);
    }

    @Test
    void anAttemptEndsWhenTheNameMovesAway() throws Exception {
        ServerSocket old = silent();
        inDns = List.of(at(2, old.getLocalPort()));
        Transport dialler = dialler(options());
        dialler.connect(NAME, MEMBER, handler);
        resources.add(old.accept());
        assertMoveIsFollowed(dialler, CloseReason.Kind.UNREACHABLE);
    }

    @Test
    void anUnresponsiveConnectionEndsWhenTheNameMovesAway() throws Exception {
        inDns = List.of(at(2, serve(welcome(CLUSTER, 2))));
        Transport dialler = dialler(options());
        Connection connection = dialler.connect(NAME, MEMBER, handler);
        assertOpened(welcome(CLUSTER, 2));
        connection.send(0, new Packet.ReadIndex(1, false, false));
        assertMoveIsFollowed(dialler, CloseReason.Kind.LOST);
    }

    @Test
    void aMoveIsFollowedAfterALookupThreadFailedToStart() throws Exception {
        AtomicBoolean hasFailed = new AtomicBoolean();
        ServerSocket old = silent();
        inDns = List.of(at(2, old.getLocalPort()));
        Transport dialler = dialler(options().threadFactory(task -> new Thread(task) {
            @Override
            public synchronized void start() {
                if (getName().startsWith("pando-lookup") && !hasFailed.getAndSet(true)) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                super.start();
            }
        }));
        dialler.connect(NAME, MEMBER, handler);
        resources.add(old.accept());
        assertMoveIsFollowed(dialler, CloseReason.Kind.UNREACHABLE);
    }

    private void assertMoveIsFollowed(Transport dialler, CloseReason.Kind kind) throws Exception {
        inDns = List.of(at(3, serve(WELCOME)));
        assertThat(Await.closed(handler))
                .isEqualTo(new CloseReason(kind, "The host 'members.test' has moved from 127.0.0.2 to 127.0.0.3."));
        dialler.connect(NAME, MEMBER, handler);
        assertOpened(WELCOME);
    }

    @Test
    void aMemberIsFoundWhereItConnectedFromIfDnsLags() throws Exception {
        ports.put(ip(1), serve(WELCOME));
        inDns = List.of(ip(2));
        Transport dialler = dialler(options());
        RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
        int port = dialler.listen("127.0.0.1:0", acceptor).port();
        Transport moved = new TcpTransport(options().build());
        resources.add(moved);
        Hello fromWanted = new Hello(1, Hello.LEVEL, CLUSTER, WANTED, null, 1 << 20, 200, 1, "", Descent.NONE);
        moved.connect("127.0.0.1:" + port, fromWanted, new RecordingHandler());
        Await.next(acceptor.accepted());

        dialler.connect(NAME, Hello.client(CLUSTER, WANTED), handler); // as a probe of the name does
        assertThat(Await.next(handler.events())).isInstanceOf(Event.Closed.class);
        dialler.connect(NAME, MEMBER, handler);
        assertOpened(WELCOME);
    }

    private void assertOpened(Verdict.Welcome welcome) throws InterruptedException {
        assertThat(Await.next(handler.events()))
                .isInstanceOfSatisfying(
                        Event.Opened.class,
                        opened -> assertThat(opened.welcome()).isEqualTo(welcome));
    }

    private static Verdict.Welcome welcome(ClusterId cluster, long incarnation) {
        return new Verdict.Welcome(
                Hello.LEVEL, cluster, WANTED, 1 << 20, incarnation, 0, 200, Descent.NONE, 1 << 20, Optional.empty());
    }

    private static TcpOptions.Builder options() {
        return TcpOptions.builder()
                .connectTimeout(NEVER)
                .greetingTimeout(NEVER)
                .keepaliveInterval(NEVER.dividedBy(4))
                .peerTimeout(NEVER)
                .closeTimeout(Duration.ofMillis(50));
    }

    private static InetAddress ip(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }

    private InetAddress at(int last, int port) throws UnknownHostException {
        ports.put(ip(last), port);
        return ip(last);
    }

    private int serve(Verdict verdict) throws IOException {
        return serve(options(), verdict);
    }

    private int serve(TcpOptions.Builder options, Verdict verdict) throws IOException {
        Transport server =
                new TcpTransport(options.closeTimeout(RealClock.TIMEOUT).build());
        resources.add(server);
        return server.listen("127.0.0.1:0", new RecordingAcceptor(verdict)).port();
    }

    private ServerSocket silent() throws IOException {
        ServerSocket server = new ServerSocket(0, 8, ip(1));
        server.setSoTimeout(RealClock.TIMEOUT_MS);
        resources.add(server);
        return server;
    }

    private Transport dialler(TcpOptions.Builder options) {
        Map<String, List<InetAddress>> cache = new ConcurrentHashMap<>();
        AtomicLong nanos = new AtomicLong();
        NameResolver resolver = new NameResolver(
                spelling -> {
                    List<InetAddress> addresses = cache.computeIfAbsent(spelling, unused -> inDns);
                    if (addresses.isEmpty()) {
                        throw new UnknownHostException("No such name.");
                    }
                    return addresses;
                },
                host -> List.of(),
                () -> nanos.addAndGet(NEVER.toNanos()));
        Transport transport = new TcpTransport(options.build(), new Sockets() {
            @Override
            NameResolver resolver() {
                return resolver;
            }

            @Override
            Socket unconnected() {
                return new MappedSocket();
            }
        });
        resources.add(transport);
        return transport;
    }

    private final class MappedSocket extends Socket {
        @Override
        public void connect(SocketAddress address, int timeoutMs) throws IOException {
            InetAddress host = ((InetSocketAddress) address).getAddress();
            Integer port = ports.get(host);
            if (laterPorts.containsKey(host)) {
                ports.put(host, laterPorts.get(host));
            }
            if (port == null) {
                throw new ConnectException("Connection refused");
            }
            super.connect(new InetSocketAddress(ip(1), port), timeoutMs);
        }
    }
}
