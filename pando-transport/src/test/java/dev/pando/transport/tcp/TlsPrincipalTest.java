package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.testing.TestCertificates;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which identity a certificate proves on a real connection, and for how long. */
@Tag("real-clock")
@Tag("slow")
final class TlsPrincipalTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    private Transport transport(TestAuthority.Issued issued) {
        String name = "peer-" + transports.size();
        Transport transport = new TcpTransport(
                TcpOptions.builder().tls(issued.in(directory, name, CA)).build());
        transports.add(transport);
        return transport;
    }

    private RecordingHandler dial(Transport from, Transport to, Hello hello) throws IOException {
        int port = to.listen("127.0.0.1:0", acceptor).port();
        RecordingHandler handler = new RecordingHandler();
        from.connect("127.0.0.1:" + port, hello, handler);
        return handler;
    }

    private Principal principalOf(TestAuthority.Issued issued) throws Exception {
        dial(transport(issued), transport(CA.member()), CLIENT);
        return Await.next(acceptor.accepted()).connection().principal().orElseThrow();
    }

    /** A test certificate is valid for one day before and after its midlife. */
    private static Instant midlifeToExpireIn(Duration remaining) {
        return Instant.now().minus(Duration.ofDays(1)).plus(remaining);
    }

    /** Waits until the connection closes. */
    private static CloseReason closeReason(RecordingHandler handler) throws InterruptedException {
        return ((Event.Closed) Await.next(handler.events())).reason();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "O=x,CN=Zoë B|cert:Zoë B",
                "CN=ann+OU=x|cert:ann",
                "O=x\\,CN\\=admin|cert:",
                "CN=ann,CN=admin|cert:",
                "CN=spiffe://example.org/a|cert:spiffe://example.org/a"
            })
    void onlyASingleCommonNameNamesThePrincipal(String subject, String name) throws Exception {
        Principal principal = principalOf(CA.clientNamed(subject));

        assertThat(principal.name()).isEqualTo(name);
        assertThat(principal.serial()).matches("[1-9a-f][0-9a-f]*");
        assertThat(principal.isMember()).isFalse();
    }

    @Test
    void spiffeIdAndMemberMarkArePartOfThePrincipal() throws Exception {
        assertThat(principalOf(CA.issue("URI:spiffe://example.org/a")).name()).isEqualTo("spiffe://example.org/a");
        assertThat(principalOf(CA.member()).isMember()).isTrue();
    }

    /** In Consul, any certificate of the authority could use the Raft protocol. */
    @Test
    void consulCve202137219ClientCertificateCannotConnectAsAMember() throws Exception {
        Hello ofMember = new Hello(
                /* minLevel= */ 1,
                Hello.LEVEL,
                ClusterId.UNKNOWN,
                new MemberId(7, 7),
                /* expected= */ null,
                /* maxEntryBytes= */ 1024,
                /* electionTimeoutMs= */ 1000,
                /* incarnation= */ 1,
                "",
                Descent.NONE);

        RecordingHandler handler = dial(transport(CA.clientNamed("CN=a")), transport(CA.memberNamed("CN=a")), ofMember);

        assertThat(closeReason(handler).refusal()).isEqualTo(Verdict.Code.CERTIFICATE);
        assertThat(acceptor.accepted()).isEmpty();
    }

    @Test
    void expiryAppliesWithAnSslContextAndToItsResumedSessions() throws Exception {
        TlsOptions tls = TlsOptions.of(context(CA.member()));
        Transport self = new TcpTransport(TcpOptions.builder().tls(tls).build());
        transports.add(self);
        int port = self.listen("127.0.0.1:0", new RecordingAcceptor(LoopbackServer.WELCOME))
                .port();
        Instant midlife = midlifeToExpireIn(Duration.ofSeconds(7));
        TestAuthority.Issued brief = CA.issue(TestAuthority.keys("EC", 256), midlife);
        SSLContext resuming = context(brief);
        assertThat(handshake(resuming, port)).isInstanceOf(Verdict.Welcome.class);
        // Wait for the expiry, at which the server closes another connection with the same certificate.
        dial(transport(brief), self, CLIENT);

        assertThat(closeReason(Await.next(acceptor.accepted()).handler()).detail())
                .contains("expired on");
        assertThat(handshake(resuming, port))
                .isInstanceOfSatisfying(
                        Verdict.Refusal.class,
                        refusal -> assertThat(refusal.reason()).contains("expired on"));
    }

    /** Uses a JDK socket, which resumes sessions, unlike the transport. */
    private static Verdict handshake(SSLContext context, int port) throws Exception {
        try (Socket socket = context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.getOutputStream().write(Handshake.encode(CLIENT));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(Handshake.magic().length);
            int length = in.readInt();
            return Handshake.decodeVerdict(CLIENT, in.readNBytes(length));
        }
    }

    private static SSLContext context(TestAuthority.Issued own) throws Exception {
        char[] password = TestCertificates.KEY_PASSWORD.toCharArray();
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("authority", parse(CA.certificate()));
        store.setKeyEntry("own", own.keys().getPrivate(), password, new Certificate[] {parse(own.certificate())});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, password);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        return TestCertificates.context("TLS", keys.getKeyManagers(), trust.getTrustManagers());
    }

    private static Certificate parse(String pem) throws Exception {
        byte[] bytes = pem.getBytes(StandardCharsets.US_ASCII);
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
    }

    @Test
    void expiryOfALeafOrItsIssuerClosesConnectionsInBothDirections() throws Exception {
        Transport self = transport(CA.member());
        Instant midlife = midlifeToExpireIn(Duration.ofSeconds(8));
        List<Transport> peers = List.of(
                transport(CA.issue(TestAuthority.keys("EC", 256), midlife, "IP:127.0.0.1", "URI:pando:member")),
                transport(CA.memberOfIntermediate(midlife)));
        // Connect to each peer in both directions, while its certificates are still valid.
        List<RecordingHandler> ownEnds = new ArrayList<>();
        for (Transport peer : peers) {
            dial(peer, self, CLIENT);
            ownEnds.add(Await.next(acceptor.accepted()).handler());
            RecordingHandler dialled = dial(self, peer, CLIENT);
            assertThat(Await.next(dialled.events())).isInstanceOf(Event.Opened.class);
            Await.next(acceptor.accepted());
            ownEnds.add(dialled);
        }

        for (RecordingHandler handler : ownEnds) {
            assertThat(closeReason(handler).detail()).contains("the peer's certificate", "expired on");
        }
        for (Transport peer : peers) {
            assertThat(closeReason(dial(peer, self, CLIENT)).detail())
                    .contains("This side's certificate", "expired on");
        }
    }
}
