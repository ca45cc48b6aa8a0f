package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which certificates are admitted, in which role, and for how long. */
@Tag("real-clock")
@Tag("slow")
final class TlsTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final TestAuthority NEXT_CA = new TestAuthority("next authority");
    private static final MemberId SELF = LoopbackServer.WELCOME.member();
    private static final MemberId OTHER = new MemberId(3, 4);
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);
    private static final Hello MEMBER =
            new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, OTHER, null, 1 << 20, 1_000, 8, "", Descent.NONE);
    private static final Hello JOINER =
            new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, 1_000, 8, "", Descent.NONE);

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
    private TlsOptions serverFiles;
    private Transport.Listening server;

    @BeforeEach
    void listen() throws IOException {
        serverFiles = CA.member().in(directory, "server", CA);
        server = transport(serverFiles, "127.0.0.1").listen("127.0.0.1:0", acceptor);
    }

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    /** Returns a transport that reloads its TLS files only when a connection opens. */
    private Transport transport(@Nullable TlsOptions tls, @Nullable String ownHost) {
        TcpOptions.Builder options = TcpOptions.builder().ownHost(ownHost);
        Transport transport = new TcpTransport(options.tls(tls == null ? null : tls.checkInterval(Duration.ofDays(1)))
                .build());
        transports.add(transport);
        return transport;
    }

    /** Returns why the connection failed, or null if it opened. */
    private @Nullable CloseReason tryConnect(@Nullable TlsOptions tls, String host, Hello hello)
            throws InterruptedException {
        RecordingHandler clientHandler = new RecordingHandler();
        transport(tls, null).connect(host + ":" + server.port(), hello, clientHandler);
        Event event = Await.next(clientHandler.events());
        return event instanceof Event.Closed closed ? closed.reason() : null;
    }

    private static void assertRejected(@Nullable CloseReason reason, String detail) {
        if (reason == null) {
            throw new AssertionError("The connection was admitted.");
        }
        assertThat(reason.detail()).contains(detail);
        assertThat(reason.refusal()).isEqualTo(Verdict.Code.CERTIFICATE);
        assertThat(reason.isRefusedForGood()).isTrue();
    }

    @Test
    void certificateFromTheTrustedCaIsAdmitted() throws InterruptedException {
        assertThat(tryConnect(CA.client().in(directory, "a", CA), "127.0.0.1", CLIENT))
                .isNull();
        assertThat(tryConnect(CA.client().in(directory, "a", CA), "", CLIENT)).isNull();
        assertThat(tryConnect(CA.member().in(directory, "b", CA), "localhost", MEMBER))
                .isNull();
        assertThat(tryConnect(CA.issue("URI:pando:member:" + OTHER).in(directory, "c", CA), "localhost", MEMBER))
                .isNull();
    }

    @Test
    void certificateFromAnotherCaIsRejected() throws InterruptedException {
        assertRejected(
                tryConnect(NEXT_CA.member().in(directory, "a", CA), "127.0.0.1", CLIENT),
                "the peer rejected this side's certificate or TLS version");
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void rejectedClientLearnsWhatIsWrongWithItsCertificate() throws InterruptedException {
        assertRejected(
                tryConnect(NEXT_CA.client().in(directory, "a", CA), "127.0.0.1", CLIENT),
                "the issuer 'CN=next authority' is unknown");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientsCertificateDoesNotLetItActAsAMember(boolean asJoiner) throws InterruptedException {
        assertRejected(
                tryConnect(CA.client().in(directory, "a", CA), "127.0.0.1", asJoiner ? JOINER : MEMBER),
                "is a client certificate: a member certificate must have the subject alternative name "
                        + "URI:pando:member.");
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void certificateBoundToAnotherMemberIdIsRejected() throws InterruptedException {
        assertRejected(
                tryConnect(CA.issue("URI:pando:member:" + SELF).in(directory, "a", CA), "127.0.0.1", MEMBER),
                "belongs to a member other than " + OTHER);
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void serverCertificateMustMatchTheServersMemberId() throws InterruptedException {
        TestAuthority.Issued others = CA.issue("IP:127.0.0.1", "URI:pando:member:" + OTHER);
        others.in(directory, "server", CA);
        assertRejected(
                tryConnect(CA.client().in(directory, "a", CA), "127.0.0.1", CLIENT),
                "the peer's certificate belongs to a member other than " + SELF);
    }

    @Test
    void serverCertificateMustMatchTheHostOrExpectedName() throws InterruptedException {
        CA.issue("IP:127.0.0.1", "DNS:pando.example", "URI:pando:member").in(directory, "server", CA);
        TlsOptions client = CA.client().in(directory, "a", CA);
        assertRejected(tryConnect(client, "localhost", CLIENT), "the peer's certificate is not for localhost but for ");
        assertThat(tryConnect(client.expectedName("pando.example"), "localhost", CLIENT))
                .isNull();
        assertRejected(
                tryConnect(client.expectedName("other.example"), "127.0.0.1", CLIENT),
                "the peer's certificate is not for other.example but for ");
    }

    @Test
    void serverWithAClientCertificateIsRejected() throws IOException, InterruptedException {
        server = transport(CA.issue("IP:127.0.0.1").in(directory, "thief", CA), null)
                .listen("127.0.0.1:0", acceptor);
        assertRejected(
                tryConnect(CA.client().in(directory, "a", CA), "127.0.0.1", CLIENT),
                "the peer presented a client certificate, but a member certificate must have");
    }

    @Test
    void customMemberMarkIdentifiesMembers() throws IOException, InterruptedException {
        TlsOptions marked = CA.issue("IP:127.0.0.1", "DNS:raft.example").in(directory, "a", CA);
        assertRejected(tryConnect(marked, "127.0.0.1", MEMBER), "is a client certificate");
        server = transport(marked.memberMark("DNS:raft.example"), "127.0.0.1").listen("127.0.0.1:0", acceptor);
        assertThat(tryConnect(marked.memberMark("DNS:raft.example"), "127.0.0.1", MEMBER))
                .isNull();
    }

    @Test
    void plaintextAndTlsPeersRejectEachOtherWithTheReason() throws IOException, InterruptedException {
        assertRejected(tryConnect(null, "127.0.0.1", CLIENT), "This member requires TLS");
        server = transport(null, null).listen("127.0.0.1:0", acceptor);
        assertRejected(
                tryConnect(CA.client().in(directory, "a", CA), "127.0.0.1", CLIENT),
                "The peer uses plaintext, but this side uses TLS");
    }

    @Test
    void removingACaClosesOnlyItsClientsConnections() throws InterruptedException {
        RecordingHandler clientHandler = new RecordingHandler();
        RecordingHandler trustedHandler = new RecordingHandler();
        TlsOptions old = CA.client().in(directory, "old", CA, NEXT_CA);
        TlsOptions current = NEXT_CA.client().in(directory, "current", CA, NEXT_CA);
        CA.member().in(directory, "server", CA, NEXT_CA);
        transport(old, null).connect("127.0.0.1:" + server.port(), CLIENT, clientHandler);
        Await.next(clientHandler, Event.Opened.class);
        Await.next(acceptor.accepted());
        Connection trusted = transport(current, null).connect("127.0.0.1:" + server.port(), CLIENT, trustedHandler);
        Await.next(trustedHandler, Event.Opened.class);
        RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());

        NEXT_CA.member().in(directory, "server", NEXT_CA);
        assertThat(tryConnect(current, "127.0.0.1", CLIENT)).isNull(); // makes the server reload its files
        assertThat(Await.closed(clientHandler).kind()).isEqualTo(CloseReason.Kind.LOST);
        assertRejected(tryConnect(old, "127.0.0.1", CLIENT), "the peer rejected this side's certificate");

        accepted.connection().send(0, new Packet.ReadIndexReply(1, 2)); // the trusted client stays connected
        assertThat(Await.next(trustedHandler.events()))
                .isEqualTo(new Event.Received(trusted, 0, new Packet.ReadIndexReply(1, 2)));
    }

    /** Both ends send at once. The sizes cross the limits of a TLS record and of the buffers. */
    @Test
    void largePayloadsArriveIntactInBothDirections() throws InterruptedException {
        RecordingHandler clientHandler = new RecordingHandler();
        Connection client = transport(CA.client().in(directory, "a", CA), null)
                .connect("127.0.0.1:" + server.port(), CLIENT, clientHandler);
        Await.next(clientHandler, Event.Opened.class);
        RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
        int[] sizes = {0, 1, 16_383, 16_384, 16_385, 70_000, 131_072, 300_000, 1 << 20};
        for (int size : sizes) {
            Packet packet = new Packet.Append(1, 1, size, false, 0, List.of(payload(size)));
            assertThat(client.gather(0, packet)).isTrue();
            client.flush();
            assertThat(accepted.connection().gather(0, packet)).isTrue();
            accepted.connection().flush();
        }
        for (int size : sizes) {
            for (RecordingHandler handler : List.of(clientHandler, accepted.handler())) {
                Packet.Append received = (Packet.Append)
                        Await.next(handler, Event.Received.class).packet();
                assertThat(received.payloads().get(0)).isEqualTo(payload(size));
            }
        }
    }

    private static byte[] payload(int size) {
        byte[] payload = new byte[size];
        for (int i = 0; i < size; i++) {
            payload[i] = (byte) (i * 31 + i / 251);
        }
        return payload;
    }

    @Test
    void rejectionOfACertificateThatWasReplacedDuringTheHandshakeIsNotReported() throws Exception {
        Transport.Acceptor replacing = new Transport.Acceptor() {
            @Override
            public Optional<Verdict.Refusal> checkPeer(Connection connection) {
                if (connection.principal().orElseThrow().name().equals("cert:new")) {
                    return Optional.empty();
                }
                CA.clientNamed("CN=new").in(directory, "a", CA);
                return Optional.of(new Verdict.Refusal(Verdict.Code.DENIED, "Withdrawn."));
            }

            @Override
            public Verdict greet(Hello hello) {
                return acceptor.greet(hello);
            }

            @Override
            public ConnectionHandler accepted(Connection connection, Hello hello) {
                return acceptor.accepted(connection, hello);
            }
        };
        server = transport(serverFiles, "127.0.0.1").listen("127.0.0.1:0", replacing);

        assertThat(tryConnect(CA.clientNamed("CN=old").in(directory, "a", CA), "127.0.0.1", CLIENT))
                .isNull();
    }
}
