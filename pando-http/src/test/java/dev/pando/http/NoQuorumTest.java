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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without a quorum, an NDJSON append times out and reports whether its lines may still be committed. */
@Tag("real-clock")
@Tag("extended")
class NoQuorumTest {
    private static final String LINES = "application/x-ndjson";
    private static final int MAX_PENDING_BYTES = 2 << 20;

    @TempDir
    private static Path dir;

    private static Member survivor;
    private static HttpServer server;
    private static Client client;

    @BeforeAll
    static void start() {
        survivor = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("left"))
                .maxPendingBytes(MAX_PENDING_BYTES)
                .start(":0");
        Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("away"))
                .join(":0", List.of(survivor.self().address()))
                .close();
        server = HttpServer.options().timeout(Duration.ofMillis(300)).start(survivor, ":0");
        client = new Client(server);
    }

    @AfterAll
    static void stop() {
        server.close();
        survivor.close();
    }

    @Test
    void submittedLinesGetAnUnknownOutcome() {
        assertOutcomeIsUnknown(client.post("/log", LINES, "{\"payload\": \"a\"}\n{\"payload\": \"b\"}\n"));
    }

    /** The client has sent only part of the body. */
    @Test
    void unfinishedRequestTimesOutWithAnUnknownOutcome() throws IOException {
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

    /** The earlier line is still in flight, so its outcome takes precedence over the parse error. */
    @Test
    void invalidLineAfterAnUncommittedOneGivesAnUnknownOutcome() {
        assertOutcomeIsUnknown(client.post("/log", LINES, "{\"payload\": \"a\"}\nnonsense\n"));
    }

    private static void assertOutcomeIsUnknown(Client.Response response) {
        JsonNode problem = response.json();
        assertThat(problem.get("type").asText()).isEqualTo("/problems/outcome-unknown");
        assertThat(problem.get("mayHaveTakenEffect").asBoolean()).isTrue();
        assertThat(problem.get("committed").asInt()).isZero();
    }

    @Test
    void overloadedMemberRejectsTheAppendDefinitely() {
        Log log = survivor.log();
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
