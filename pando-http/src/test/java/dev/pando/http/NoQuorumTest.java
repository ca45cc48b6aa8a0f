package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Log;
import dev.pando.Member;
import dev.pando.Raft;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Where a majority is away, whoever appends lines hears in time that nothing is committed, and whether it may be yet. */
@Timeout(60)
class NoQuorumTest {
    private static final String LINES = "application/x-ndjson";
    private static final int MAX_PENDING_BYTES = 2 << 20;

    @TempDir
    private static Path dir;

    private static Member left;
    private static HttpServer server;
    private static Client client;

    @BeforeAll
    static void start() {
        left = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("left"))
                .maxPendingBytes(MAX_PENDING_BYTES)
                .start(":0");
        Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("away"))
                .join(":0", List.of(left.self().address()))
                .close();
        server = HttpServer.options().timeout(Duration.ofMillis(300)).start(left, ":0");
        client = new Client(server);
    }

    @AfterAll
    static void stop() {
        server.close();
        left.close();
    }

    @Test
    void whatWasSentMayBeCommittedYet() {
        assertOutcomeIsUnknown(client.post("/log", LINES, "{\"payload\": \"a\"}\n{\"payload\": \"b\"}\n"));
    }

    /** The client sends lines as they come about, and has not ended. */
    @Test
    void whoStillSendsIsAnsweredToo() throws IOException {
        try (Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                OutputStream out = socket.getOutputStream();
                InputStream in = socket.getInputStream()) {
            out.write(("POST /log HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + LINES
                            + "\r\nContent-Length: 1000\r\n\r\n{\"payload\": \"a\"}\n")
                    .getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(in.readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 504 ")
                    .contains("/problems/outcome-unknown");
        }
    }

    /** The lines before it are under way, and their outcome is what matters. */
    @Test
    void aBadLineIsNotWaitedForInVain() {
        assertOutcomeIsUnknown(client.post("/log", LINES, "{\"payload\": \"a\"}\nnonsense\n"));
    }

    private static void assertOutcomeIsUnknown(Client.Answer answer) {
        JsonNode problem = answer.json();
        assertThat(problem.get("type").asText()).isEqualTo("/problems/outcome-unknown");
        assertThat(problem.get("mayHaveTakenEffect").asBoolean()).isTrue();
        assertThat(problem.get("committed").asInt()).isZero();
    }

    @Test
    void whatTheMemberHasNoRoomForIsNotAppended() {
        Log log = left.log();
        CompletableFuture<?> last = log.appendAsync(new byte[0]);
        while (!last.isCompletedExceptionally()) {
            last = log.appendAsync(new byte[64 << 10]);
        }

        JsonNode problem = client.post("/log", LINES, "{\"payload\": \"" + "x".repeat(64 << 10) + "\"}\n")
                .json();
        assertThat(problem.get("type").asText()).isEqualTo("/problems/overloaded");
        assertThat(problem.get("mayHaveTakenEffect").asBoolean()).isFalse();
    }
}
