package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow or stalled clients do not block other clients. */
@Tag("slow")
class SlowClientTest {
    private static Member member;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
        member.log().append(new byte[0]); // opens the member's session
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    /** Starts a server whose clock advances past every client timeout on each reading. */
    private static HttpServer serverWithFastClock() {
        AtomicLong nanos = new AtomicLong();
        return HttpServer.options()
                .clock(() -> nanos.addAndGet(Duration.ofSeconds(31).toNanos()))
                .start(member, ":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/octet-stream", "application/x-ndjson"})
    void slowBodyIsRejectedWith408(String type) {
        long head = member.log().head();
        try (HttpServer server = serverWithFastClock()) {
            Client.Response response = new Client(server).post("/log", type, "{\"payload\": \"a\"}");

            assertThat(response.status()).as(response.text()).isEqualTo(408);
            assertThat(response.json().get("mayHaveTakenEffect").asBoolean()).isFalse();
        }
        assertThat(member.log().head()).isEqualTo(head);
    }

    /** Both requests must wait for sequence number 1, and the budget holds only one of their bodies. */
    @Test
    void requestWaitingForItsPredecessorCountsAgainstTheBodyBudget() {
        try (HttpServer server = HttpServer.options().bodyBytes(1_000).start(member, ":0")) {
            Client client = new Client(server);
            String session =
                    client.send("POST", "/sessions", "").json().get("session").asText();
            List<CompletableFuture<Client.Response>> responses = IntStream.of(2, 3)
                    .mapToObj(number -> CompletableFuture.supplyAsync(() -> client.post(
                            "/log",
                            "application/octet-stream",
                            "x".repeat(800),
                            "Idempotency-Key",
                            session + "/" + number)))
                    .toList();

            Object first = CompletableFuture.anyOf(responses.toArray(CompletableFuture[]::new))
                    .join();
            assertThat(((Client.Response) first).status()).isEqualTo(503);
        }
    }

    @Test
    void incompleteHeadersTimeOut() throws IOException {
        try (HttpServer server = serverWithFastClock();
                Socket slow = connect(server)) {
            slow.getOutputStream().write("GET /status HTTP/1.1\r\nX: ".getBytes(StandardCharsets.US_ASCII));

            assertThat(slow.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void streamOutlivesTheTimeoutForIdleConnections() throws IOException {
        try (HttpServer server = serverWithFastClock();
                Client.Stream stream = new Client(server).follow("/log")) {
            assertThat(stream.line()).isEqualTo(":");
            try (Socket connection = connect(server)) {
                assertThat(connection.getInputStream().read())
                        .isEqualTo(-1); // the stream is older than this timed-out connection
            }
            long index = member.log()
                    .append("still there".getBytes(StandardCharsets.UTF_8))
                    .index();
            assertThat(stream.next().id()).isEqualTo("" + index);
        }
    }

    /** The timeout is shorter while there are many idle connections. */
    @Test
    void manyIdleConnectionsTimeOutEarlyAndBlockNoRequest() throws IOException {
        List<Socket> connections = new ArrayList<>();
        AtomicLong nanos = new AtomicLong();
        try (HttpServer server = HttpServer.options().clock(nanos::get).start(member, ":0")) {
            for (int i = 0; i <= Connections.HIGH_IDLE_COUNT_PER_NETWORK; i++) {
                connections.add(connect(server));
            }
            assertThat(new Client(server).get("/health/live").status()).isEqualTo(200);

            nanos.addAndGet(Duration.ofSeconds(11).toNanos());
            for (Socket connection : connections) {
                assertThat(connection.getInputStream().read()).isEqualTo(-1);
            }
        } finally {
            for (Socket connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void totalSizeOfIncompleteHeadersIsBounded() throws IOException {
        try (HttpServer server = HttpServer.start(member, ":0")) {
            assertLargestHeadersAreDisconnected(server, SocketFactory.getDefault());
        }
    }

    /** Short headers use many times their size in heap, so the server closes the connection that sent the most. */
    static void assertLargestHeadersAreDisconnected(HttpServer server, SocketFactory sockets) throws IOException {
        List<Socket> connections = new ArrayList<>();
        try {
            for (int sent = 0; sent < 9 * Connections.MAX_HEAD_BYTES / 8; sent += 15_000) {
                Socket connection = sockets.createSocket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                connections.add(connection);
                String headers = "a:b\r\n".repeat(sent == 0 ? 3_200 : 3_000);
                connection
                        .getOutputStream()
                        .write(("GET /status HTTP/1.1\r\n" + headers).getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(connections.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket connection : connections) {
                connection.close();
            }
        }
    }

    private static Socket connect(HttpServer server) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), server.uri().getPort());
    }
}
