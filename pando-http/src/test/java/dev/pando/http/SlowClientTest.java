package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.connection.Connections;
import dev.pando.http.request.MinimumRate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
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
@Tag("real-clock")
class SlowClientTest {
    private static final String HEADER = "a:b\r\n";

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

    /**
     * A clock that stands still, except for one class of the server. Once the clock is started, it advances past every
     * client timeout each time that this class reads it.
     */
    private static final class FastClock implements LongSupplier {
        private final String reader;
        private final AtomicLong nanos = new AtomicLong();
        private volatile boolean isStarted;

        FastClock(Class<?> reader) {
            this.reader = reader.getName();
        }

        void start() {
            isStarted = true;
        }

        @Override
        public long getAsLong() {
            boolean isReader = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().equals(reader)));
            if (!isStarted || !isReader) {
                return 0;
            }
            return nanos.addAndGet(Duration.ofSeconds(31).toNanos());
        }
    }

    private static HttpServer serverWith(LongSupplier clock) {
        return HttpServer.options().clock(clock).start(member, ":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/octet-stream", "application/x-ndjson"})
    void slowBodyIsRejectedWith408(String type) {
        long head = member.log().head();
        FastClock clock = new FastClock(MinimumRate.class);
        clock.start();
        try (HttpServer server = serverWith(clock)) {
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
        FastClock clock = new FastClock(Connections.class);
        try (HttpServer server = serverWith(clock);
                UnfinishedAppend older = new UnfinishedAppend(server, SocketFactory.getDefault());
                Socket slow = connect(server)) {
            slow.getOutputStream().write("GET /status HTTP/1.1\r\nX: ".getBytes(StandardCharsets.US_ASCII));

            clock.start();

            assertDisconnected(slow);
            older.assertStillSucceeds();
        }
    }

    @Test
    void streamOutlivesTheTimeoutForIdleConnections() throws IOException {
        FastClock clock = new FastClock(Connections.class);
        try (HttpServer server = serverWith(clock);
                Client.Stream stream = new Client(server).follow("/log")) {
            assertThat(stream.line()).isEqualTo(":");
            clock.start();
            try (Socket connection = connect(server)) {
                assertDisconnected(connection); // the stream is older than this timed-out connection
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
        try (HttpServer server = serverWith(nanos::get);
                UnfinishedAppend older = new UnfinishedAppend(server, SocketFactory.getDefault())) {
            for (int i = 0; i <= Connections.HIGH_IDLE_COUNT_PER_NETWORK; i++) {
                connections.add(connect(server));
            }
            assertThat(new Client(server).get("/health/live").status()).isEqualTo(200);

            nanos.addAndGet(Duration.ofSeconds(11).toNanos());
            // The server may have registered the latest connections only after the clock has advanced.
            assertDisconnected(connections.get(0));
            older.assertStillSucceeds();
        } finally {
            for (Socket connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void totalSizeOfIncompleteHeadersIsBounded() throws IOException {
        try (HttpServer server = serverWith(() -> 0)) {
            assertLargestHeadersAreDisconnected(server, SocketFactory.getDefault());
        }
    }

    /**
     * Short headers use many times their size in heap, so the server closes the connection that sent the most.
     *
     * @param server a server whose clock stands still
     */
    static void assertLargestHeadersAreDisconnected(HttpServer server, SocketFactory sockets) throws IOException {
        int headersEach = 3_000;
        int count = 9 * Connections.MAX_HEAD_BYTES / 8 / (headersEach * HEADER.length());
        List<Socket> connections = new ArrayList<>();
        try {
            while (connections.size() < count) {
                Socket connection = sockets.createSocket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                connections.add(connection);
                send(List.of(connection), "GET /status HTTP/1.1\r\n");
                if (connections.size() % 20 == 0) {
                    send(connections, HEADER); // on a busy host, the TLS handshakes can outlast Jetty's idle timeout
                }
            }

            try (UnfinishedAppend older = new UnfinishedAppend(server, sockets)) {
                send(connections.subList(0, 1), HEADER.repeat(headersEach + 200));
                send(connections.subList(1, count), HEADER.repeat(headersEach));

                assertDisconnected(connections.get(0));
                older.assertStillSucceeds();
            }
        } finally {
            for (Socket connection : connections) {
                connection.close();
            }
        }
    }

    /** Waits for the server to close a connection, which is a reset if the server has left bytes unread. */
    private static void assertDisconnected(Socket socket) throws IOException {
        try {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    private static void send(List<Socket> connections, String text) throws IOException {
        for (Socket connection : connections) {
            connection.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static Socket connect(HttpServer server) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), server.uri().getPort());
    }
}
