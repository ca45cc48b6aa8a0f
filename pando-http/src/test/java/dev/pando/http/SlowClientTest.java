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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who is slow, on purpose or not, keeps nobody else out. */
@Timeout(20)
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

    /** Whenever it looks at the time more of it has passed than a client has for anything. */
    private static HttpServer impatient() {
        AtomicLong nanos = new AtomicLong();
        return HttpServer.options()
                .clock(() -> nanos.addAndGet(Duration.ofSeconds(31).toNanos()))
                .start(member, ":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/octet-stream", "application/x-ndjson"})
    void aBodyThatTricklesInIsRefused(String type) {
        long head = member.log().head();
        try (HttpServer server = impatient()) {
            Client.Answer answer = new Client(server).post("/log", type, "{\"payload\": \"a\"}");

            assertThat(answer.status()).as(answer.text()).isEqualTo(408);
            assertThat(answer.json().get("mayHaveTakenEffect").asBoolean()).isFalse();
        }
        assertThat(member.log().head()).isEqualTo(head);
    }

    /** Either of them waits for number 1; there is no room for both. */
    @Test
    void whatWaitsForItsTurnTakesRoomUntilItIsAnswered() {
        try (HttpServer server = HttpServer.options().bodyBytes(1_000).start(member, ":0")) {
            Client client = new Client(server);
            String session =
                    client.send("POST", "/sessions", "").json().get("session").asText();
            List<CompletableFuture<Client.Answer>> answers = IntStream.of(2, 3)
                    .mapToObj(number -> CompletableFuture.supplyAsync(() -> client.post(
                            "/log",
                            "application/octet-stream",
                            "x".repeat(800),
                            "Idempotency-Key",
                            session + "/" + number)))
                    .toList();

            Object first = CompletableFuture.anyOf(answers.toArray(CompletableFuture[]::new))
                    .join();
            assertThat(((Client.Answer) first).status()).isEqualTo(503);
        }
    }

    @Test
    void headersThatDoNotEndAreNotWaitedFor() throws IOException {
        try (HttpServer server = impatient();
                Socket slow = connect(server)) {
            slow.getOutputStream().write("GET /status HTTP/1.1\r\nX: ".getBytes(StandardCharsets.US_ASCII));

            assertThat(slow.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void whoFollowsIsNoStranger() throws IOException {
        try (HttpServer server = impatient();
                Client.Stream stream = new Client(server).follow("/log")) {
            assertThat(stream.line()).isEqualTo(":");
            try (Socket stranger = connect(server)) {
                assertThat(stranger.getInputStream().read())
                        .isEqualTo(-1); // so long ago did the stream begin, at least
            }
            long index = member.log()
                    .append("still there".getBytes(StandardCharsets.UTF_8))
                    .index();
            assertThat(stream.next().id()).isEqualTo("" + index);
        }
    }

    /** Each of them has less time than if there were few. */
    @Test
    void strangersWhoSayNothingKeepNobodyOut() throws IOException {
        List<Socket> strangers = new ArrayList<>();
        AtomicLong nanos = new AtomicLong();
        try (HttpServer server = HttpServer.options().clock(nanos::get).start(member, ":0")) {
            for (int i = 0; i <= Connections.HIGH_IDLE_COUNT_PER_NETWORK; i++) {
                strangers.add(connect(server));
            }
            assertThat(new Client(server).get("/health/live").status()).isEqualTo(200);

            nanos.addAndGet(Duration.ofSeconds(11).toNanos());
            for (Socket stranger : strangers) {
                assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            }
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    @Test
    void headersThatDoNotEndAreBoundedAllTogether() throws IOException {
        try (HttpServer server = HttpServer.start(member, ":0")) {
            assertThatTheMostHeadersEnd(server, SocketFactory.getDefault());
        }
    }

    /** Headers of a few bytes take many times as much heap: so who has sent the most of them goes. */
    static void assertThatTheMostHeadersEnd(HttpServer server, SocketFactory sockets) throws IOException {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int sent = 0; sent < 9 * Connections.MAX_HEAD_BYTES / 8; sent += 15_000) {
                Socket stranger = sockets.createSocket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                strangers.add(stranger);
                String headers = "a:b\r\n".repeat(sent == 0 ? 3_200 : 3_000);
                stranger.getOutputStream()
                        .write(("GET /status HTTP/1.1\r\n" + headers).getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(strangers.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    private static Socket connect(HttpServer server) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), server.uri().getPort());
    }
}
