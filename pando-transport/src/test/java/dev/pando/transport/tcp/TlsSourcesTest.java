package dev.pando.transport.tcp;

import static dev.pando.transport.testing.TestCertificates.context;
import static dev.pando.transport.testing.TestCertificates.keyManagers;
import static dev.pando.transport.testing.TestCertificates.trustManagers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestCertificates;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks over sockets that an SSLContext and SPIFFE certificates admit only the right peers, in the right roles. */
@Tag("real-clock")
@Tag("slow")
final class TlsSourcesTest {
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);
    private static final Hello MEMBER =
            new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, new MemberId(3, 4), null, 1 << 20, 1_000, 8, "", Descent.NONE);
    private static final List<String> PANDO = List.of("spiffe://example.org/pando");
    private static final String ADMITTED = "admitted";

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
    private TestCertificates files;
    private int port;

    @BeforeEach
    void prepare() {
        files = new TestCertificates(directory);
    }

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    private Transport transport(TlsOptions tls, @Nullable String ownHost) {
        Transport transport =
                new TcpTransport(TcpOptions.builder().ownHost(ownHost).tls(tls).build());
        transports.add(transport);
        return transport;
    }

    /** @param ownHost null to skip the server's check of its own certificate */
    private void listen(TlsOptions tls, @Nullable String ownHost) throws IOException {
        port = transport(tls, ownHost).listen("127.0.0.1:0", acceptor).port();
    }

    /** Returns {@link #ADMITTED} or the reason for the rejection. */
    private String connect(TlsOptions tls, Hello hello) throws InterruptedException {
        RecordingHandler handler = new RecordingHandler();
        transport(tls, null).connect("127.0.0.1:" + port, hello, handler);
        if (Await.next(handler.events()) instanceof Event.Closed closed) {
            assertThat(closed.reason().refusal()).as(closed.reason().detail()).isEqualTo(Verdict.Code.CERTIFICATE);
            return closed.reason().detail();
        }
        return ADMITTED;
    }

    private void assertRejectedAtStart(TlsOptions tls, @Nullable String ownHost, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> transport(tls, ownHost))
                .withMessageContaining(message);
    }

    @Test
    void aServerWithAContextChecksTheCaAndTheRole() throws IOException, InterruptedException {
        listen(TlsOptions.of(context("member.p12")), "127.0.0.1");

        assertThat(connect(files.stores("client.p12"), MEMBER)).contains("is a client certificate");
        assertThat(connect(files.pem("pss.pem", "ca.crt"), CLIENT))
                .contains("the peer rejected this side's certificate");
        assertThat(acceptor.hellos()).isEmpty();
        assertThat(connect(files.stores("client.p12"), CLIENT)).isEqualTo(ADMITTED);
    }

    @Test
    void theHostAndTheRoleAreCheckedEvenIfTheTrustManagerIgnoresThem() throws IOException, InterruptedException {
        TlsOptions client = TlsOptions.of(context("TLS", keyManagers("client.p12"), new ChainOnly(true, true)));
        listen(files.stores("member.p12"), "127.0.0.1");

        assertThat(connect(client.expectedName("other.example"), CLIENT))
                .contains("the peer's certificate is not for other.example but for 'CN=member'");
        assertThat(connect(client.memberMark("URI:other:mark"), CLIENT))
                .contains("the peer presented a client certificate");
        assertThat(acceptor.hellos()).isEmpty();
        assertThat(connect(client, CLIENT)).isEqualTo(ADMITTED);
    }

    @Test
    void aContextNeverResumesASession() throws IOException, InterruptedException {
        listen(TlsOptions.of(context("member.p12")), "127.0.0.1");
        ChainOnly trust = new ChainOnly(true, true);
        TlsOptions client = TlsOptions.of(context("TLS", keyManagers("client.p12"), trust));

        assertThat(List.of(connect(client, CLIENT), connect(client, CLIENT))).containsOnly(ADMITTED);
        assertThat(trust.acceptedServers).hasSize(2);
    }

    @Test
    void anUnusableContextIsRejectedAtStart() throws GeneralSecurityException {
        KeyManager[] keys = keyManagers("member.p12");
        assertRejectedAtStart(TlsOptions.of(SSLContext.getInstance("TLS")), null, "it must be initialised");
        assertRejectedAtStart(
                TlsOptions.of(context("TLS", null, trustManagers())), null, "The SSLContext has no private key");
        assertRejectedAtStart(
                TlsOptions.of(context("TLS", keys, new ChainOnly(true, false))), null, "trusts an unknown self-signed");
        assertRejectedAtStart(
                TlsOptions.of(context("TLS", keys, new ChainOnly(false, true))),
                "127.0.0.1",
                "trusts an unknown self-signed");
        assertRejectedAtStart(
                TlsOptions.of(context("member.p12")),
                "other.example",
                "Other members would not trust this member at other.example with the SSLContext");
    }

    @Test
    void byDefaultAMemberAdmitsOnlyItsOwnSpiffeId() throws IOException, InterruptedException {
        listen(files.svid("pando"), "127.0.0.1");
        TlsOptions other = files.svid("pando-admin").spiffeMembers(PANDO);

        assertThat(connect(other, CLIENT)).contains("has no SPIFFE id that this member admits");
        assertThat(connect(other, MEMBER)).contains("whose only URI name is the SPIFFE id spiffe://example.org/pando ");
        assertThat(connect(files.svid("two-uris").spiffeMembers(PANDO), MEMBER)).contains("is a client certificate");
        assertThat(connect(files.stores("member.p12").spiffeMembers(PANDO), MEMBER))
                .contains("is a client certificate");
        assertThat(acceptor.hellos()).isEmpty();
        assertThat(connect(files.svid("pando").spiffeMembers(PANDO), MEMBER)).isEqualTo(ADMITTED);
    }

    @Test
    void aListedClientIsNotAMember() throws IOException, InterruptedException {
        listen(TlsOptions.of(context("svid-pando.p12")).spiffeClients(List.of("spiffe://example.org/*")), "127.0.0.1");
        TlsOptions client = files.svid("pando-admin").spiffeMembers(PANDO);

        assertThat(connect(client, MEMBER)).contains("is a client certificate");
        assertThat(connect(client, CLIENT)).isEqualTo(ADMITTED);
        assertRejectedAtStart(client, "127.0.0.1", "the peer presented a client certificate");
    }

    @Test
    void aClientAcceptsOnlyTheSpiffeIdsThatItLists() throws IOException, InterruptedException {
        listen(files.svid("pando"), "127.0.0.1");
        List<String> others = List.of("spiffe://example.org/other");

        assertThat(connect(files.svid("pando"), CLIENT))
                .contains("is not for 127.0.0.1", "list their ids (--tls-spiffe-member)");
        assertThat(connect(files.svid("pando").memberMark("URI:" + PANDO.get(0)), CLIENT))
                .contains("is not for 127.0.0.1");
        assertThat(connect(files.svid("pando").spiffeMembers(PANDO).expectedName("one.example"), CLIENT))
                .contains("is not for one.example");
        assertThat(connect(files.svid("pando").spiffeMembers(others), CLIENT))
                .contains("the peer presented a client certificate");
        assertThat(connect(TlsOptions.of(context("svid-pando.p12")).spiffeMembers(others), CLIENT))
                .contains("the peer presented a client certificate");
        assertThat(acceptor.hellos()).isEmpty();
    }

    /** Verifies the chain of clients or servers, but never a host name, as many hand-written trust managers do. */
    private static final class ChainOnly extends X509ExtendedTrustManager {
        private final X509TrustManager pkix = (X509TrustManager) trustManagers()[0];
        private final List<X509Certificate> acceptedServers = new ArrayList<>();
        private final boolean checksClients;
        private final boolean checksServers;

        ChainOnly(boolean checksClients, boolean checksServers) {
            this.checksClients = checksClients;
            this.checksServers = checksServers;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (checksClients) {
                pkix.checkClientTrusted(chain, type);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (checksServers) {
                pkix.checkServerTrusted(chain, type);
            }
            acceptedServers.add(chain[0]);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
