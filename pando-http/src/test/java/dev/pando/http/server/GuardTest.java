package dev.pando.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.StartException;
import dev.pando.http.Client;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.access.InvalidTokenTracker;
import dev.pando.http.connection.ClientEndPoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access control by token, origin and host name. */
@Tag("real-clock")
@Tag("extended")
class GuardTest {
    private static final String TOKEN = "0123456789abcdef";
    private static Member member;
    private static HttpServer open;
    private static HttpServer guarded;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
        open = HttpServer.start(member, ":0");
        guarded = HttpServer.options().token(TOKEN).start(member, ":0");
    }

    @AfterAll
    static void stop() {
        open.close();
        guarded.close();
        member.close();
    }

    @Test
    void configuredTokenIsRequiredExceptForProbesAndTheConsole() {
        Client client = new Client(guarded);

        Client.Response none = client.get("/status");
        assertThat(none.status()).isEqualTo(401);
        assertThat(none.header("WWW-Authenticate")).isEqualTo("Bearer");
        assertThat(client.get("/status", "Authorization", "Bearer " + TOKEN).status())
                .isEqualTo(200);
        assertThat(client.get("/health/ready").status()).isEqualTo(200);
        assertThat(client.get("/").status()).isEqualTo(200);
    }

    @Test
    void wrongTokensAreCountedByAddressAndForgottenAfterAMinute() {
        AtomicLong nanos = new AtomicLong();
        InvalidTokenTracker wrong = new InvalidTokenTracker(nanos::get);
        for (int i = 0; i < InvalidTokenTracker.MAX_WRONG; i++) {
            assertThat(wrong.areTooMany("10.0.0.1")).isFalse();
            wrong.add("10.0.0.1");
        }

        assertThat(wrong.areTooMany("10.0.0.1")).isTrue();
        assertThat(wrong.areTooMany("10.0.0.2")).isFalse();
        nanos.addAndGet(60_000_000_000L);
        assertThat(wrong.areTooMany("10.0.0.1")).isFalse();
    }

    @Test
    void ipv6AddressesAreGroupedByTheir64BitPrefix() throws UnknownHostException {
        assertThat(List.of("2001:db8:1:2::3", "2001:db8:1:2:ffff::", "2001:db8:1:3::3", "10.1.2.3"))
                .extracting(address ->
                        ClientEndPoint.network(InetAddress.getByName(address)).getHostAddress())
                .containsExactly("2001:db8:1:2:0:0:0:0", "2001:db8:1:2:0:0:0:0", "2001:db8:1:3:0:0:0:0", "10.1.2.3");
    }

    @Test
    void wrongTokensAreThrottledWithoutBlockingTheCorrectOne() {
        try (HttpServer server = HttpServer.options().token(TOKEN).start(member, ":0")) {
            Client client = new Client(server);
            for (int i = 0; i < InvalidTokenTracker.MAX_WRONG; i++) {
                assertThat(client.get("/status", "Authorization", "Bearer wrong" + i)
                                .status())
                        .isEqualTo(401);
            }

            long began = System.nanoTime();
            CompletableFuture<Client.Response> guess =
                    CompletableFuture.supplyAsync(() -> client.get("/status", "Authorization", "Bearer wrong"));
            assertThat(client.get("/status", "Authorization", "Bearer " + TOKEN).status())
                    .isEqualTo(200);
            assertThat(guess.join().status()).isEqualTo(429);
            assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(1_000_000_000);
        }
    }

    @Test
    void crossOriginRequestsAreRejectedExceptNavigation() {
        Client client = new Client(open);
        String own = "http://localhost:" + open.uri().getPort();

        assertThat(client.get("/status", "Origin", own).status()).isEqualTo(200);
        assertThat(client.get("/status", "Origin", "http://evil.example").status())
                .isEqualTo(403);
        assertThat(client.get("/status", "Origin", own + "0").status()).isEqualTo(403);
        assertThat(client.get("/status", "Origin", "null").status()).isEqualTo(403);
        assertThat(client.get("/log", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "no-cors")
                        .status())
                .isEqualTo(403);
        assertThat(client.get(
                                "/",
                                "Sec-Fetch-Site",
                                "cross-site",
                                "Sec-Fetch-Mode",
                                "navigate",
                                "Sec-Fetch-Dest",
                                "document")
                        .status())
                .isEqualTo(200);
        assertThat(client.post("/log", "text/plain", "{\"payload\": \"x\"}").status())
                .isEqualTo(415);
        assertThat(client.post("/leadership", "application/x-www-form-urlencoded", "a=b")
                        .status())
                .isEqualTo(415);
        assertThat(client.get("/").header("Content-Security-Policy")).contains("frame-ancestors 'none'");
    }

    /** Guards against DNS rebinding, in which an attacker's host name resolves to loopback. */
    @Test
    void withoutATokenTheHostHeaderMustBeLocalhostOrAnIpAddress() throws IOException {
        assertThat(statusAs(open, "evil.example:8080")).isEqualTo("403");
        assertThat(statusAs(open, "localhost")).isEqualTo("200");
        assertThat(statusAs(open, "127.0.0.1:8080")).isEqualTo("200");
        assertThat(statusAs(open, "[::1]:8080")).isEqualTo("200");
        assertThat(statusAs(open, "127.0.0.1.evil.example")).isEqualTo("403");
        assertThat(statusAs(guarded, "behind.a.proxy")).isEqualTo("401");
    }

    private static String statusAs(HttpServer server, String host) throws IOException {
        try (Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                OutputStream out = socket.getOutputStream();
                InputStream in = socket.getInputStream()) {
            out.write(("GET /status HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            out.flush();
            return new String(in.readNBytes(12), StandardCharsets.US_ASCII).substring(9);
        }
    }

    @Test
    void nonLoopbackAddressRequiresAToken() {
        assertThatThrownBy(() -> HttpServer.start(member, "0.0.0.0:0"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("requires a token or TLS");
        assertThatThrownBy(() -> HttpServer.options().token("short")).hasMessageContaining("16 to 1000");
    }

    /** No host has this address, so a start that passes the check fails to bind it. */
    @Test
    void tokenIsSentInPlaintextBeyondLoopbackOnlyIfTheOperatorHasDeclaredIt(@TempDir Path otherDir) {
        String listen = "192.0.2.1:0";
        HttpOptions withToken = HttpServer.options().token("0123456789abcdef");

        for (HttpOptions options : List.of(withToken, withToken.publicUrl("http://proxy.example"))) {
            assertThatThrownBy(() -> options.start(member, listen))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("in plaintext", "--tls-cert", "--http-public-url", "--insecure");
        }
        assertThatThrownBy(() -> withToken.publicUrl("https://proxy.example").start(member, listen))
                .hasRootCauseInstanceOf(BindException.class);
        try (Member insecure = Raft.options().dataDir(otherDir).insecure().start("127.0.0.1:0")) {
            assertThatThrownBy(() -> withToken.start(insecure, listen)).hasRootCauseInstanceOf(BindException.class);
        }
    }

    @Test
    void aPortThatIsTakenIsNamed() {
        String taken = ":" + open.uri().getPort();

        assertThatThrownBy(() -> HttpServer.start(member, taken))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("'" + taken + "'");
    }
}
