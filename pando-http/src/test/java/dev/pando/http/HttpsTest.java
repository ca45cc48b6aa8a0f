package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.StartException;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.testing.TestCertificates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTPS authenticates clients with the same TLS files as the member's own port. */
@Tag("slow")
@Tag("real-clock")
class HttpsTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final TestAuthority NEXT_CA = new TestAuthority("next authority");

    private static Member member;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private HttpOptions options() {
        TlsOptions files = CA.member().in(dir, "member", CA);
        return HttpServer.options().tls(files.checkInterval(Duration.ofMillis(50)));
    }

    @Test
    void aCertificateOrTheTokenIsNeededOnLoopbackToo() throws Exception {
        try (HttpServer server = options().token(TOKEN).start(member, ":0")) {
            Client anonymous = new Client(server, trusting(CA, null));
            Client client = new Client(server, trusting(CA, CA.client()));

            assertThat(server.uri().getScheme()).isEqualTo("https");
            assertThat(anonymous.get("/status").status()).isEqualTo(401);
            assertThat(anonymous.get("/health/live").status()).isEqualTo(200);
            assertThat(anonymous
                            .get("/status", "Authorization", "Bearer " + TOKEN)
                            .status())
                    .isEqualTo(200);
            assertThat(client.get("/status").status()).isEqualTo(200);
            assertThat(client.postJson("/log", "{\"payload\": \"x\"}").status()).isEqualTo(200);
        }
    }

    @Test
    void theReadTokenLimitsARequestEvenWithACertificate() throws Exception {
        try (HttpServer server = options().readToken(TOKEN).start(member, ":0")) {
            Client anonymous = new Client(server, trusting(CA, null));
            Client certified = new Client(server, trusting(CA, CA.client()));
            String[] token = {"Authorization", "Bearer " + TOKEN};

            assertThat(List.of(
                            anonymous.get("/status", token),
                            anonymous.send("POST", "/sessions", "", token),
                            anonymous.send("POST", "/sessions", ""),
                            certified.send("POST", "/sessions", "", token),
                            certified.send("POST", "/sessions", "")))
                    .extracting(response -> response.status() + " " + response.header("Pando-Access"))
                    .containsExactly("200 read", "403 read", "401 ", "403 read", "200 full");
        }
    }

    @Test
    void waitingWorksOverTlsAndEndsOnDisconnect() throws Exception {
        try (RecipeServer served =
                new RecipeServer(RecipeServer.OPTIONS.tls(options().tls()))) {
            HttpClient http = trusting(CA, CA.client());
            Client client = new Client(served.server, http);
            String body = "{\"owner\": \"a\", \"leaseMs\": 600000, \"waitMs\": 600000}";
            assertThat(client.postJson("/locks/l/acquire", body).status()).isEqualTo(200);
            try (Socket waiter = http.sslContext()
                    .getSocketFactory()
                    .createSocket("localhost", served.server.uri().getPort())) {
                RecipeServer.send(waiter, "/locks/l/acquire", body);
                served.awaitWaiters(1);
            }
            served.awaitWaiters(0);
            assertThat(client.get("/locks/l").json().get("waiters")).isEmpty();
        }
    }

    @Test
    void withoutATokenOnlyCertificatesCount() throws Exception {
        try (HttpServer server = options().start(member, ":0")) {
            Client.Response rejected =
                    new Client(server, trusting(CA, null)).get("/status", "Authorization", "Bearer " + TOKEN);

            assertThat(rejected.status()).isEqualTo(401);
            assertThat(rejected.text())
                    .contains("client certificate is required", "openssl pkcs12", "--http-token-file")
                    .doesNotContain("Send the token");
            assertThat(new Client(server, trusting(CA, CA.member()))
                            .get("/status")
                            .status())
                    .isEqualTo(200);
            assertThatThrownBy(() -> new Client(server, trusting(CA, NEXT_CA.client())).get("/status"))
                    .hasRootCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void aKeyStoreOrAContextServesHttps() throws Exception {
        TlsOptions stores = new TestCertificates(dir).stores("member.p12");
        for (TlsOptions tls : List.of(stores, TlsOptions.of(TestCertificates.context("member.p12")))) {
            try (HttpServer server = HttpServer.options().tls(tls).start(member, ":0")) {
                assertThat(status(server, TestCertificates.context("client.p12")))
                        .isEqualTo(200);
                assertThat(status(server, TestCertificates.context("TLS", null, TestCertificates.trustManagers())))
                        .isEqualTo(401);
            }
        }
    }

    /** The CA signs every workload, so its signature alone must not grant access. */
    @Test
    void withSpiffeOnlyTheServersOwnIdAndListedClientsAreAdmitted() throws Exception {
        TestCertificates files = new TestCertificates(dir);
        TlsOptions other = files.svid("pando-admin");
        List<Integer> statuses = new ArrayList<>();
        for (TlsOptions tls :
                List.of(other, files.svid("pando"), other.spiffeClients(List.of("spiffe://example.org/pando")))) {
            try (HttpServer server = HttpServer.options().tls(tls).start(member, ":0");
                    Socket socket = TestCertificates.context("svid-pando.p12")
                            .getSocketFactory()
                            .createSocket(
                                    InetAddress.getLoopbackAddress(),
                                    server.uri().getPort())) {
                requestStatus(socket);
                statuses.add(Integer.valueOf(
                        new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).substring(9)));
            }
        }
        assertThat(statuses).containsExactly(401, 200, 200);
    }

    private static int status(HttpServer server, SSLContext context) throws Exception {
        return new Client(server, HttpClient.newBuilder().sslContext(context).build())
                .get("/status")
                .status();
    }

    @Test
    void totalSizeOfIncompleteHeadersIsBoundedOverTls() throws Exception {
        try (HttpServer server = options().clock(() -> 0).start(member, ":0")) {
            SlowClientTest.assertLargestHeadersAreDisconnected(
                    server, trusting(CA, CA.client()).sslContext().getSocketFactory());
        }
    }

    @Test
    void tlsAllowsANonLoopbackAddress() {
        try (HttpServer server = options().start(member, "0.0.0.0:0")) {
            assertThat(server.uri().getHost()).isEqualTo("0.0.0.0");
        }
    }

    @Test
    void plaintextRequestGetsNoHttpResponse() throws IOException {
        try (HttpServer server = options().start(member, ":0");
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                OutputStream out = socket.getOutputStream();
                InputStream in = socket.getInputStream()) {
            out.write("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .doesNotContain("HTTP");
        }
    }

    /** The server also ends the streams of clients that the new files do not trust. */
    @Test
    void newTlsFilesTakeEffectWithoutARestart() throws Exception {
        try (HttpServer server = options().start(member, ":0");
                Client.Stream stream = new Client(server, trusting(CA, CA.client())).follow("/log")) {
            assertThat(stream.status()).isEqualTo(200);

            NEXT_CA.member().in(dir, "member", NEXT_CA);

            assertThat(stream.next().type()).isEqualTo("problem");
            assertThat(new Client(server, trusting(NEXT_CA, NEXT_CA.client()))
                            .get("/status")
                            .status())
                    .isEqualTo(200);
        }
    }

    /** An open connection would keep presenting the old certificate, even if its client has a new one. */
    @Test
    void connectionIsClosedOnceItsCertificateIsNoLongerTrusted() throws Exception {
        HttpClient client = trusting(CA, CA.client());
        try (HttpServer server = options().start(member, ":0");
                Socket kept = client.sslContext()
                        .getSocketFactory()
                        .createSocket(
                                InetAddress.getLoopbackAddress(), server.uri().getPort())) {
            requestStatus(kept);
            assertThat(new String(kept.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 200");
            try (Client.Stream stream = new Client(server, client).follow("/log")) {
                NEXT_CA.member().in(dir, "member", NEXT_CA);
                assertThat(stream.next().type()).isEqualTo("problem");
            }

            requestStatus(kept);
            assertThat(new String(kept.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .as("all remaining bytes of the connection")
                    .containsOnlyOnce("HTTP/1.1 401");
        }
    }

    /** On Kubernetes, clients add the dot to skip the DNS search list. */
    @Test
    void hostMayEndInADotAndAnUnlistedHostIsNamed() throws Exception {
        TlsOptions tls = CA.issue("DNS:pando.test", "DNS:*.pando.test").in(dir, "member", CA);
        try (HttpServer server = HttpServer.options().tls(tls).start(member, ":0")) {
            assertThat(responseForHost(server, "pando.test.:8080")).startsWith("HTTP/1.1 200");
            assertThat(responseForHost(server, "Pod-0.pando.test.")).startsWith("HTTP/1.1 200");
            assertThat(responseForHost(server, "other.test."))
                    .startsWith("HTTP/1.1 400")
                    .contains("certificate does not list the host 'other.test.'");
        }
    }

    private static String responseForHost(HttpServer server, String host) throws Exception {
        SSLContext context = trusting(CA, CA.client()).sslContext();
        try (Socket socket = context.getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.uri().getPort())) {
            String request = "GET /status HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void requestStatus(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    /** No file changes, and the certificate is still valid when the stream opens. */
    @Test
    @Tag("slow")
    void streamEndsWhenItsClientCertificateExpires() throws Exception {
        try (HttpServer server = options().start(member, ":0")) {
            KeyPair keys = TestAuthority.keys("EC", 256);
            Instant almostOver = Instant.now().minus(Duration.ofDays(1)).plusSeconds(8);
            HttpClient http = trusting(CA, CA.issue(keys, almostOver, "DNS:client.example"));
            try (Client.Stream stream = new Client(server, http).follow("/log")) {
                assertThat(stream.status()).isEqualTo(200);
                assertThat(stream.next().type()).isEqualTo("problem");
            }
        }
    }

    @Test
    void filesThatCannotBeUsedAreNamed() {
        HttpOptions options = HttpServer.options().tls(TlsOptions.of(dir.resolve("a"), dir.resolve("b"), dir));

        assertThatThrownBy(() -> options.start(member, ":0"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(dir.resolve("a").toString());
    }

    /** @param own the client's certificate, or null to present none */
    static HttpClient trusting(TestAuthority authority, TestAuthority.@Nullable Issued own)
            throws IOException, GeneralSecurityException {
        KeyStore trusted = emptyStore();
        trusted.setCertificateEntry("authority", certificate(authority.certificate()));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        KeyStore keys = emptyStore();
        if (own != null) {
            keys.setKeyEntry(
                    "own", own.keys().getPrivate(), new char[0], new Certificate[] {certificate(own.certificate())});
        }
        KeyManagerFactory keyManagers = KeyManagerFactory.getInstance("PKIX");
        keyManagers.init(keys, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Certificate certificate(String pem) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }
}
