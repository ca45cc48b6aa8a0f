package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets in, as what, and for how long. */
@Tag("slow")
final class TlsTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final TestAuthority NEXT = new TestAuthority("next authority");
    private static final MemberId SELF = LoopbackServer.WELCOME.member();
    private static final MemberId OTHER = new MemberId(3, 4);
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);
    private static final Hello MEMBER = new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, OTHER, null, 1 << 20, 1_000, 8);
    private static final Hello JOINER = new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, 1_000, 8);

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
    private TlsOptions serverFiles;
    private Transport.Listening server;

    @BeforeEach
    void listen() throws IOException {
        serverFiles = AUTHORITY.member().in(directory, "server", AUTHORITY);
        server = transport(serverFiles, "127.0.0.1").listen("127.0.0.1:0", acceptor);
    }

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    /** Looks at its files only where a connection is opened. */
    private Transport transport(@Nullable TlsOptions tls, @Nullable String ownHost) {
        TcpOptions.Builder options = TcpOptions.builder().ownHost(ownHost);
        Transport transport = new TcpTransport(options.tls(tls == null ? null : tls.checkInterval(Duration.ofDays(1)))
                .build());
        transports.add(transport);
        return transport;
    }

    /** How an attempt to get in ended: null if it is in. */
    private @Nullable CloseReason enter(@Nullable TlsOptions tls, String host, Hello hello)
            throws InterruptedException {
        RecordingHandler hears = new RecordingHandler();
        transport(tls, null).connect(host + ":" + server.port(), hello, hears);
        Event event = Await.next(hears.events());
        return event instanceof Event.Closed closed ? closed.reason() : null;
    }

    private static void assertRefused(@Nullable CloseReason reason, String detail) {
        if (reason == null) {
            throw new AssertionError("It was let in.");
        }
        assertThat(reason.detail()).contains(detail);
        assertThat(reason.refusal()).isEqualTo(Verdict.Code.CERTIFICATE);
        assertThat(reason.isRefusedForGood()).isTrue();
    }

    @Test
    void whoHasACertificateOfTheAuthorityGetsIn() throws InterruptedException {
        assertThat(enter(AUTHORITY.client().in(directory, "a", AUTHORITY), "127.0.0.1", CLIENT))
                .isNull();
        assertThat(enter(AUTHORITY.client().in(directory, "a", AUTHORITY), "", CLIENT))
                .isNull();
        assertThat(enter(AUTHORITY.member().in(directory, "b", AUTHORITY), "localhost", MEMBER))
                .isNull();
        assertThat(enter(
                        AUTHORITY.issue("URI:pando:member:" + OTHER).in(directory, "c", AUTHORITY),
                        "localhost",
                        MEMBER))
                .isNull();
    }

    @Test
    void whoHasNoneOfItDoesNot() throws InterruptedException {
        assertRefused(
                enter(NEXT.member().in(directory, "a", AUTHORITY), "127.0.0.1", CLIENT),
                "the peer rejected this side's certificate or TLS version");
        assertThat(acceptor.hellos()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientsCertificateDoesNotLetItActAsAMember(boolean asJoiner) throws InterruptedException {
        assertRefused(
                enter(AUTHORITY.client().in(directory, "a", AUTHORITY), "127.0.0.1", asJoiner ? JOINER : MEMBER),
                "is a client certificate: a member certificate must have the subject alternative name "
                        + "URI:pando:member.");
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void aMembersCertificateMayBeForOneMemberOnly() throws InterruptedException {
        assertRefused(
                enter(AUTHORITY.issue("URI:pando:member:" + SELF).in(directory, "a", AUTHORITY), "127.0.0.1", MEMBER),
                "belongs to a member other than " + OTHER);
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void whoIsDialledMustBeTheMemberThatItsCertificateIsFor() throws InterruptedException {
        TestAuthority.Issued others = AUTHORITY.issue("IP:127.0.0.1", "URI:pando:member:" + OTHER);
        others.in(directory, "server", AUTHORITY);
        assertRefused(
                enter(AUTHORITY.client().in(directory, "a", AUTHORITY), "127.0.0.1", CLIENT),
                "the peer's certificate belongs to a member other than " + SELF);
    }

    @Test
    void whoIsDialledMustBeAtThatHostOrHaveTheExpectedName() throws InterruptedException {
        AUTHORITY.issue("IP:127.0.0.1", "DNS:pando.example", "URI:pando:member").in(directory, "server", AUTHORITY);
        TlsOptions client = AUTHORITY.client().in(directory, "a", AUTHORITY);
        assertRefused(enter(client, "localhost", CLIENT), "the peer's certificate is not for localhost but for ");
        assertThat(enter(client.expectedName("pando.example"), "localhost", CLIENT))
                .isNull();
        assertRefused(
                enter(client.expectedName("other.example"), "127.0.0.1", CLIENT),
                "the peer's certificate is not for other.example but for ");
    }

    @Test
    void whoIsDialledMustBeAMember() throws IOException, InterruptedException {
        server = transport(AUTHORITY.issue("IP:127.0.0.1").in(directory, "thief", AUTHORITY), null)
                .listen("127.0.0.1:0", acceptor);
        assertRefused(
                enter(AUTHORITY.client().in(directory, "a", AUTHORITY), "127.0.0.1", CLIENT),
                "the peer presented a client certificate, but a member certificate must have");
    }

    @Test
    void membersMayBeMarkedOtherwise() throws IOException, InterruptedException {
        TlsOptions marked = AUTHORITY.issue("IP:127.0.0.1", "DNS:raft.example").in(directory, "a", AUTHORITY);
        assertRefused(enter(marked, "127.0.0.1", MEMBER), "is a client certificate");
        server = transport(marked.memberMark("DNS:raft.example"), "127.0.0.1").listen("127.0.0.1:0", acceptor);
        assertThat(enter(marked.memberMark("DNS:raft.example"), "127.0.0.1", MEMBER))
                .isNull();
    }

    @Test
    void plainTextAndTlsTellEachOther() throws IOException, InterruptedException {
        assertRefused(enter(null, "127.0.0.1", CLIENT), "This member requires TLS");
        server = transport(null, null).listen("127.0.0.1:0", acceptor);
        assertRefused(
                enter(AUTHORITY.client().in(directory, "a", AUTHORITY), "127.0.0.1", CLIENT),
                "The peer uses plaintext, but this side uses TLS");
    }

    @Test
    void whoIsTrustedNoLongerIsClosedWhenTheFilesChange() throws InterruptedException {
        RecordingHandler hears = new RecordingHandler();
        RecordingHandler staysAndHears = new RecordingHandler();
        TlsOptions old = AUTHORITY.client().in(directory, "old", AUTHORITY, NEXT);
        TlsOptions current = NEXT.client().in(directory, "current", AUTHORITY, NEXT);
        AUTHORITY.member().in(directory, "server", AUTHORITY, NEXT);
        transport(old, null).connect("127.0.0.1:" + server.port(), CLIENT, hears);
        Await.next(hears, Event.Opened.class);
        Await.next(acceptor.accepted());
        Connection stays = transport(current, null).connect("127.0.0.1:" + server.port(), CLIENT, staysAndHears);
        Await.next(staysAndHears, Event.Opened.class);
        RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());

        NEXT.member().in(directory, "server", NEXT);
        assertThat(enter(current, "127.0.0.1", CLIENT)).isNull(); // has the server look at its files
        assertThat(Await.closed(hears).kind()).isEqualTo(CloseReason.Kind.LOST);
        assertRefused(enter(old, "127.0.0.1", CLIENT), "the peer rejected this side's certificate");

        accepted.connection().send(0, new Packet.ReadIndexReply(1, 2)); // who is trusted still is connected still
        assertThat(Await.next(staysAndHears.events()))
                .isEqualTo(new Event.Received(stays, 0, new Packet.ReadIndexReply(1, 2)));
    }

    /** More than a record, more than a buffer, and as much from both ends at once. */
    @Test
    void muchArrivesWholeInBothDirections() throws InterruptedException {
        RecordingHandler hears = new RecordingHandler();
        Connection client = transport(AUTHORITY.client().in(directory, "a", AUTHORITY), null)
                .connect("127.0.0.1:" + server.port(), CLIENT, hears);
        Await.next(hears, Event.Opened.class);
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
            for (RecordingHandler handler : List.of(hears, accepted.handler())) {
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
}
